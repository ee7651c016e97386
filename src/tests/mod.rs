//! Code that the tests of several modules share.

pub mod support;
