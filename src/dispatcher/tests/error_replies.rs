//! Tests of the recognition of refusals.

use crate::dispatcher::{Refusal, refusal};

const READONLY: &[u8] = b"READONLY You can't write against a read only replica.";

#[test]
fn only_replies_that_rule_out_execution_count() {
    for (text, expected) in [
        (READONLY, Some(Refusal::ReadOnly)),
        (
            b"MASTERDOWN Link with MASTER is down and replica-serve-stale-data",
            Some(Refusal::NotMaster),
        ),
        (b"LOADING Valkey is loading the dataset in memory", Some(Refusal::NotReady)),
        (b"NOREPLICAS Not enough good replicas to write.", Some(Refusal::NoReplicas)),
        (b"UNBLOCKED force unblock from blocking operation, instance", Some(Refusal::NotMaster)),
        (b"ERR READONLY is not at the front", None),
        (b"UNBLOCKED client unblocked via CLIENT UNBLOCK", None),
        (b"", None),
    ] {
        assert_eq!(refusal(text, false), expected);
        assert_eq!(refusal(text, true), expected);
    }
}

#[test]
fn an_error_code_from_a_script_is_not_a_refusal() {
    for code in ["TRYAGAIN", "READONLY", "LOADING", "NOREPLICAS", "MASTERDOWN"] {
        let text = format!("{code} says the script");
        assert!(refusal(text.as_bytes(), false).is_some());
        assert_eq!(refusal(text.as_bytes(), true), None);
    }
}

#[test]
fn finds_a_refusal_inside_a_wrapped_script_error() {
    let behind = |before: &[u8]| [before, READONLY].concat();
    let call = b"ERR Error running script (call to f_92): @user_script:1: @user_script: 1: -";
    assert_eq!(refusal(&behind(call), true), Some(Refusal::ReadOnly));
    assert_eq!(refusal(&behind(b"@user_script: 12: -"), true), Some(Refusal::ReadOnly));
    let own = b"ERR Error running script (call to f_92): @user_script:1: user_script:1: -";
    assert_eq!(refusal(&behind(own), true), None);
    assert_eq!(refusal(b"@user_script: 1: -READONLY mode", true), None);
}
