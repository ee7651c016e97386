//! Tests of a client over real sockets.

mod schedules;
