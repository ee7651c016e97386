//! Asks a server whether it limits the size of replies.

use super::{Connection, Probe, SetupConnection};
use crate::error::Error;
use crate::resp::Reply;

/// Asks whether a server closes connections because of large replies, which by default it does not. Returns `None` if
/// the ACL denies `CONFIG GET`.
pub async fn ask_reply_limit(connection: &Connection) -> Result<Option<bool>, Error> {
    // A proxy without `INFO` has no `CONFIG` either, and may close the connection when it receives one.
    if connection.allowed(&[Probe::Info]).is_none() {
        return Ok(None);
    }
    let names = ["client-output-buffer-limit", "maxmemory-clients"];
    let commands = names.map(|name| redis::cmd("config").arg("GET").arg(name).clone());
    let replies = SetupConnection::new(connection).ask(&commands).await?;

    let value = |index: usize| match replies.get(index)? {
        Reply::Array(pair) => pair.get(1)?.as_text(),
        Reply::Map(fields) => fields.first()?.1.as_text(),
        _ => None,
    };
    let evicts = value(1).is_some_and(|limit| limit != "0");
    Ok(value(0).and_then(parse_limit).map(|is_limited| is_limited || evicts))
}

/// Returns whether normal clients have a limit. In `normal 0 0 0 slave 268435456 67108864 60`, the numbers are the hard
/// limit, the soft limit, and seconds.
fn parse_limit(value: &str) -> Option<bool> {
    let mut arguments = value.split_whitespace().skip_while(|word| *word != "normal").skip(1);
    let (hard, soft) = (arguments.next()?, arguments.next()?);
    Some(hard != "0" || soft != "0")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_the_limit_of_normal_clients_at_any_position() {
        assert_eq!(parse_limit("normal 0 0 0 slave 268435456 67108864 60"), Some(false));
        assert_eq!(parse_limit("slave 1 1 60 normal 1048576 0 0"), Some(true));
        assert_eq!(parse_limit("normal 0 1048576 10 pubsub 0 0 0"), Some(true));
        assert_eq!(parse_limit(""), None);
    }
}
