//! Tests of the state machine: one scenario for each rule, and two kinds of seeded simulation.

mod failover;
mod scenarios;
mod simulation;

use super::{Gate, Machine, Policy};
