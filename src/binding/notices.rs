//! Notices for JavaScript, as plain objects. Their types are in `lib/types.d.ts`.

use super::options::NativeAddress;
use crate::outbox::{CommandCounts, FailoverReport, Notice, Server};
use napi_derive::napi;

/// Commands that were affected by a failover.
#[napi(object)]
#[derive(Debug)]
pub struct NativeCommandCounts {
    /// Commands that waited for the new connection.
    pub held: u32,
    /// How long the oldest of them had waited, in milliseconds.
    pub longest_wait: f64,
    /// Sent again.
    pub retried: f64,
    /// Rejected because they may have been executed.
    pub maybe_executed: f64,
    /// Rejected at their deadline.
    pub expired: f64,
    /// Refused without being executed, and sent again.
    pub refused: f64,
    /// Repeated on the next master, because the promotion of the node that had acknowledged them was
    /// abandoned.
    pub made_again: f64,
    /// Of those, with another reply than the first time.
    pub differing: f64,
    /// Lost with such a promotion.
    pub abandoned: f64,
}

/// A step of a failover.
#[napi(object)]
#[derive(Debug)]
pub struct NativeMoment {
    /// Which step.
    pub step: String,
    /// Milliseconds since the first step.
    pub at: f64,
    /// Who has noticed it.
    pub by: String,
}

/// One failover.
#[napi(object)]
#[derive(Debug)]
pub struct NativeFailover {
    /// Master before.
    pub from: Option<String>,
    /// Master after.
    pub to: Option<String>,
    /// Confirmed epoch.
    pub epoch: Option<f64>,
    /// The promotion was followed before it was announced.
    pub early: bool,
    /// Aborted by the Sentinels.
    pub aborted: bool,
    /// The steps, in order.
    pub moments: Vec<NativeMoment>,
    /// Milliseconds since 1970 of the first step.
    pub started_at: f64,
    /// Commands that were affected.
    pub commands: NativeCommandCounts,
}

/// One notice: a kind, and the fields that belong to it.
#[napi(object)]
#[derive(Debug, Default)]
pub struct NativeNotice {
    /// The name of the notice, as `From<Notice>` has it.
    pub kind: String,
    /// Of an error or a warning.
    pub code: Option<String>,
    /// The text of an error or a warning, the reason of `disconnected`, or the node that is `ready`.
    pub message: Option<String>,
    /// Milliseconds until the next attempt.
    pub delay: Option<f64>,
    /// Consecutive failures before a `retry`.
    pub failures: Option<f64>,
    /// True if a `retry` or `login` is about the Sentinels.
    pub sentinels: Option<bool>,
    /// The node of an error, or the address to `translate`.
    pub node: Option<NativeAddress>,
    /// The report of a failover.
    pub failover: Option<NativeFailover>,
}

impl From<Notice> for NativeNotice {
    fn from(notice: Notice) -> Self {
        let of = |kind: &str| Self { kind: kind.into(), ..Self::default() };
        match notice {
            Notice::Connecting => of("connecting"),
            Notice::Ready(node) => Self { message: Some(node.to_string()), ..of("ready") },
            Notice::Disconnected(reason) => Self { message: Some(reason), ..of("disconnected") },
            Notice::Reconnecting(delay) => {
                Self { delay: Some(number(delay)), ..of("reconnecting") }
            }
            Notice::Retry(failures, sentinels) => {
                Self { failures: Some(number(failures)), sentinels: Some(sentinels), ..of("retry") }
            }
            Notice::Error(error) => Self {
                code: Some(error.code().into()),
                message: Some(error.message().into()),
                node: error.node().map(NativeAddress::from),
                ..of("error")
            },
            Notice::Warning(code, message) => {
                Self { code: Some(code.into()), message: Some(message), ..of("warning") }
            }
            Notice::Failover(report) => Self { failover: Some((*report).into()), ..of("failover") },
            Notice::Translate(node) => {
                Self { node: Some(NativeAddress::from(&node)), ..of("translate") }
            }
            Notice::Login(server) => {
                Self { sentinels: Some(server == Server::Sentinel), ..of("login") }
            }
            Notice::Ended => of("ended"),
        }
    }
}

impl From<FailoverReport> for NativeFailover {
    fn from(report: FailoverReport) -> Self {
        let moments = report.moments.into_iter().map(|moment| NativeMoment {
            step: format!("{:?}", moment.step).to_lowercase(),
            at: number(moment.at),
            by: moment.by,
        });
        Self {
            from: report.from.map(|node| node.to_string()),
            to: report.to.map(|node| node.to_string()),
            epoch: report.epoch.map(number),
            early: report.early,
            aborted: report.aborted,
            moments: moments.collect(),
            started_at: number(report.started_at),
            commands: report.commands.into(),
        }
    }
}

impl From<CommandCounts> for NativeCommandCounts {
    fn from(commands: CommandCounts) -> Self {
        Self {
            held: u32::try_from(commands.held).unwrap_or(u32::MAX),
            longest_wait: number(commands.longest_wait),
            retried: number(commands.retried),
            maybe_executed: number(commands.maybe_executed),
            expired: number(commands.expired),
            refused: number(commands.refused),
            made_again: number(commands.made_again),
            differing: number(commands.differing),
            abandoned: number(commands.abandoned),
        }
    }
}

/// JavaScript has no integers of 64 bits. This is exact up to 2^53.
#[allow(clippy::cast_precision_loss, reason = "see above")]
pub(super) fn number(value: u64) -> f64 {
    value as f64
}
