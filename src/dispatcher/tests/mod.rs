//! Unit tests of the dispatcher. The seeded tests in `client` and `session` cover it as a whole.

mod deadline;
mod refusal;
mod watched_keys;
