//! Generates inputs: RESP that is derived from a stream of bytes, and seeded bytes.

use crate::resp::{LARGE, OWN_CHUNK};

/// Reads decisions from bytes. It returns zeros after the end, so that generation terminates.
pub struct Choices<'a>(pub &'a [u8]);

impl Choices<'_> {
    /// A number below `bound`, which is at most 256.
    pub fn below(&mut self, bound: u8) -> u8 {
        let Some((&first, rest)) = self.0.split_first() else { return 0 };
        self.0 = rest;
        first % bound
    }

    /// True when nothing is left to decide.
    pub fn is_done(&self) -> bool {
        self.0.is_empty()
    }

    fn text(&mut self) -> Vec<u8> {
        // These lengths are around the limits at which a text gets its own chunk or its own memory.
        let sizes =
            [0, 1, 3, 17, OWN_CHUNK / 3, OWN_CHUNK - 1, OWN_CHUNK, 2 * OWN_CHUNK + 1, LARGE];
        let size = sizes[usize::from(self.below(9))];
        let unit: &[u8] = match self.below(4) {
            0 => b"x",
            1 => "é".as_bytes(),
            2 => "😀".as_bytes(),
            _ => b"\xff",
        };
        // Whole characters keep most texts valid.
        unit.repeat(size.div_ceil(unit.len()))
    }

    /// Generates one well-formed reply in RESP2 or RESP3.
    pub fn reply(&mut self, depth: u8, into: &mut Vec<u8>) {
        let kinds = if depth == 0 { 9 } else { 16 };
        let put = |into: &mut Vec<u8>, text: String| into.extend(text.into_bytes());
        match self.below(kinds) {
            0 => into.extend(b"+OK\r\n"),
            1 => put(into, format!(":{}\r\n", i64::from(self.below(255)) - 100)),
            2 => put(into, format!(":{}\r\n", i64::MIN + i64::from(self.below(255)))),
            3 => into.extend(b"$-1\r\n"),
            4 => put(into, format!("-ERR {}\r\n", self.below(255))),
            5 => put(into, format!("+PONG{}\r\n", self.below(255))),
            6 => into.extend([&b"#t\r\n"[..], b"_\r\n", b",1.5\r\n"][usize::from(self.below(3))]),
            7 => put(into, format!("({}\r\n", "9".repeat(usize::from(self.below(60)) + 1))),
            8 | 9 => bulk(&self.text(), into),
            10 | 11 => self.aggregate('*', 1, depth, into),
            12 => self.aggregate('%', 2, depth, into),
            13 | 14 => self.hash(into),
            _ => {
                self.aggregate('|', 2, depth, into);
                self.reply(depth - 1, into);
            }
        }
    }

    /// Generates one of a few kinds of hashes, so that lists of fields repeat.
    fn hash(&mut self, into: &mut Vec<u8>) {
        let kinds: [&[&str]; 4] = [&["sid"], &["sid", ""], &["sid", "to"], &["to", "sid", "from"]];
        let names = kinds[usize::from(self.below(4))];
        into.extend(format!("*{}\r\n", names.len() * 2).into_bytes());
        for name in names {
            bulk(name.as_bytes(), into);
            bulk(&self.text(), into);
        }
    }

    fn aggregate(&mut self, mark: char, per_item: u8, depth: u8, into: &mut Vec<u8>) {
        let items = self.below(5);
        into.extend(format!("{mark}{items}\r\n").into_bytes());
        for _ in 0..items * per_item {
            self.reply(depth - 1, into);
        }
    }
}

fn bulk(body: &[u8], into: &mut Vec<u8>) {
    into.extend(format!("${}\r\n", body.len()).into_bytes());
    into.extend(body);
    into.extend(b"\r\n");
}

#[cfg(test)]
impl crate::tests::support::Rng {
    pub fn bytes(&mut self, most: usize) -> Vec<u8> {
        (0..self.index(most)).map(|_| self.below(256).to_le_bytes()[0]).collect()
    }

    /// Returns one of `seeds`, truncated or with up to four bytes changed, inserted or removed.
    pub fn damaged(&mut self, seeds: &[Vec<u8>]) -> Vec<u8> {
        const TELLING: &[u8] = b"\r\n$*+-:0123456789%|>\xff";
        let mut bytes = seeds[self.index(seeds.len())].clone();
        for _ in 0..=self.below(4) {
            let at = self.index(bytes.len() + 1);
            let byte = TELLING[self.index(TELLING.len())];
            match self.below(4) {
                0 => bytes.truncate(at),
                1 if at < bytes.len() => drop(bytes.remove(at)),
                2 if at < bytes.len() => bytes[at] = byte,
                _ => bytes.insert(at, byte),
            }
        }
        bytes
    }
}
