//! Panics at chosen points, for tests. Only builds with the feature `panic-injection` have them, which no
//! release has.
//!
//! A client whose `CLIENT SETNAME` is `panic:POINT:PASSES` panics at that point, once, after this number of
//! passes; with `panic:POINT:always` each time.

use crate::config::Config;
use crate::sync::Lock;
use std::collections::HashMap;
use std::sync::Mutex;

/// The number of passes so far, by point. It is global because the clients of a test share it.
static PASSES: Mutex<Option<HashMap<String, u32>>> = Mutex::new(None);

#[derive(Debug)]
pub struct Faults(Option<(String, String)>);

impl Faults {
    /// Returns the faults that the client's name requests.
    pub fn of(config: &Config) -> Self {
        let name = config.client_name.as_deref().unwrap_or_default();
        let name = name.strip_prefix("lane:").unwrap_or(name);
        let plan = name.strip_prefix("panic:").filter(|_| cfg!(feature = "panic-injection"));
        let plan = plan.and_then(|rest| rest.split_once(':'));
        Self(plan.map(|(point, when)| (point.to_owned(), when.to_owned())))
    }

    /// Panics if that was requested.
    #[inline]
    pub fn at(&self, point: &str) {
        if let Some((wanted, when)) = &self.0
            && cfg!(feature = "panic-injection")
        {
            assert!(wanted != point || !is_due(point, when), "injected panic at {point}");
        }
    }
}

fn is_due(point: &str, when: &str) -> bool {
    let mut passes = PASSES.locked();
    let count = passes.get_or_insert_default().entry(format!("{point}:{when}")).or_default();
    *count += 1;
    when == "always" || when.parse() == Ok(*count - 1)
}
