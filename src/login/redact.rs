//! Removes a password from an error reply. Servers and proxies may quote it, in full, truncated or escaped.

use zeroize::Zeroizing;

/// A run of this many bytes from anywhere in the password is masked. Shorter runs of a long token also occur in
/// ordinary words.
const MIN_FRAGMENT_BYTES: usize = 8;
/// The start of the password is masked from this length on, because a server may truncate it.
const MIN_PREFIX_BYTES: usize = 4;
const MAX_REPLY_CHARS: usize = 200;

/// Replaces each word that contains a part of the password with `***`.
pub fn redact(reply: &str, password: &str) -> String {
    // Redis lists the arguments of an unknown command.
    let reply = reply.split(", with args").next().unwrap_or_default();
    let reply: String = reply
        .chars()
        .take(MAX_REPLY_CHARS)
        .map(|it| if it.is_control() { ' ' } else { it })
        .collect();

    let is_secret = secret_bytes(&reply, password);

    let mut start = 0;
    let words = reply.split(' ').map(|word| {
        let is_masked = is_secret[start..start + word.len()].contains(&true);
        start += word.len() + 1;
        if is_masked { "***" } else { word }
    });

    let mut words: Vec<_> = words.collect();
    words.dedup_by(|a, b| *a == "***" && *b == "***");
    words.join(" ")
}

/// Marks the bytes of the reply that match a part of the password.
fn secret_bytes(reply: &str, password: &str) -> Vec<bool> {
    let (offsets, letters): (Vec<usize>, Vec<u8>) = comparable(reply).unzip();
    let mut secret = Zeroizing::new(Vec::with_capacity(password.len()));
    secret.extend(comparable(password).map(|(_, byte)| byte));
    let prefix = &secret[..secret.len().min(MIN_PREFIX_BYTES)];

    let mut marks = vec![false; reply.len()];
    for fragment in secret.windows(MIN_FRAGMENT_BYTES).chain([prefix]).filter(|it| !it.is_empty()) {
        for (index, _) in
            letters.windows(fragment.len()).enumerate().filter(|(_, it)| *it == fragment)
        {
            // The match is extended as far as the password continues, which covers its last words.
            let is_start = secret.starts_with(fragment);
            let common =
                letters[index..].iter().zip(secret.iter()).take_while(|(a, b)| a == b).count();
            let length = if is_start { common } else { fragment.len() };
            marks[offsets[index]..=offsets[index + length - 1]].fill(true);
        }
    }
    marks
}

/// The bytes that survive quoting and escaping, in lower case, each with its offset.
fn comparable(text: &str) -> impl Iterator<Item = (usize, u8)> {
    let is_kept = |byte: &u8| !byte.is_ascii_control() && *byte != b' ' && *byte != b'\\';
    text.bytes()
        .map(|byte| byte.to_ascii_lowercase())
        .enumerate()
        .filter(move |(_, byte)| is_kept(byte))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keeps_the_reason_and_masks_the_password() {
        let token = "cache/?Action=connect&User=app&X-Amz-Expires=900&X-Amz-Signature=0f3a9c77e1d2";
        for (reply, password, expected) in [
            ("Too many logins in this minute", "pw", "Too many logins in this minute"),
            ("ERR token expired, reconnect", token, "ERR token expired, reconnect"),
            ("ERR bad value 0f3a9c77e1d2", token, "ERR bad value ***"),
            (
                "ERR unknown command `auth`, with args beginning with: `hu",
                "hunter2",
                "ERR unknown command `auth`",
            ),
            ("ERR 'HUNT...' is wrong", "hunter2", "ERR *** is wrong"),
            ("ERR pw is wrong", "pw", "ERR *** is wrong"),
            ("ERR got a b c d e!", "a b\nc d e", "ERR got ***"),
            (r#"ERR got "a\"bü""#, "a\"bü", "ERR got ***"),
            ("ERR no password", "", "ERR no password"),
        ] {
            assert_eq!(redact(reply, password), expected);
        }
    }
}
