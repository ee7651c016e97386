//! Properties that must hold for any input of a server or Sentinel.
//!
//! `__test__/fuzz/` runs these functions under libFuzzer. The test below runs them briefly, on the corpora
//! and on seeded inputs, so that `cargo test` covers them, too.

mod generate;
mod replies;
mod sentinel;
mod walk;

pub use replies::{decoder, frames, tape};
pub use sentinel::{sentinel_event, sentinel_reply};
#[cfg(test)]
pub use walk::Walk;

#[cfg(test)]
mod tests {
    use crate::tests::support::{Rng, rounds};
    use std::path::Path;

    const EXECUTIONS: u64 = 1_000;

    /// Every file of the corpus, then seeded noise, then the corpus with seeded damage.
    fn run(name: &str, target: fn(&[u8])) {
        let corpus = Path::new(env!("CARGO_MANIFEST_DIR")).join("__test__/fuzz/corpus").join(name);
        let mut files: Vec<_> =
            corpus.read_dir().unwrap().map(|entry| entry.unwrap().path()).collect();
        files.sort();
        let seeds: Vec<Vec<u8>> = files.iter().map(|path| std::fs::read(path).unwrap()).collect();
        assert_ne!(seeds.len(), 0);
        for seed in &seeds {
            target(seed);
        }
        let mut random = Rng::new(7);
        for _ in 0..rounds(EXECUTIONS) {
            target(&random.bytes(120));
            target(&random.damaged(&seeds));
        }
    }

    #[test]
    fn any_bytes_are_decoded_the_same_however_they_are_cut() {
        run("decoder", super::decoder);
    }

    #[test]
    fn replies_are_read_from_the_tape_unchanged() {
        run("tape", super::tape);
    }

    #[test]
    fn push_messages_are_distinguished_from_replies() {
        run("frames", super::frames);
    }

    #[test]
    fn no_sentinel_reply_causes_a_panic() {
        run("sentinel_reply", super::sentinel_reply);
    }

    #[test]
    fn any_message_of_a_sentinel_is_an_event_or_none() {
        run("sentinel_event", super::sentinel_event);
    }
}
