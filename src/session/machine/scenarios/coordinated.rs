//! The leader of a coordinated failover closes the connections of the new master: nothing is in flight at
//! that moment.

use super::{Play, leads, node};
use crate::client::Input;
use crate::connection::Role;
use crate::sentinel::{Leading, SentinelEvent};

#[test]
fn nothing_is_on_its_way_when_the_leader_closes_the_clients_of_the_new_master() {
    let (mut play, candidate) = Play::following();
    play.answer(1, leads(1, 5, Leading::Coordinated));
    assert!(!play.paused());
    play.event(1, SentinelEvent::Promoted(node(2)));
    assert!(play.paused());
    play.hear(Input::LinkClosed(candidate, "reset".into()));
    play.finds(2, Role::Master); // It is the master all the same.
    assert!(!play.paused());
}

#[test]
fn if_it_does_not_close_them_all_goes_on() {
    let (mut play, _) = Play::following();
    play.answer(1, leads(1, 5, Leading::Coordinated));
    play.event(1, SentinelEvent::Promoted(node(2)));
    play.wait(100);
    assert!(!play.paused());
}

#[test]
fn an_ordinary_failover_that_has_closed_the_clients_stalls_nobody_again() {
    let (mut play, _) = Play::following();
    play.answer(1, leads(1, 5, Leading::Failover));
    play.event(1, SentinelEvent::Promoted(node(2)));
    assert!(!play.paused());
}
