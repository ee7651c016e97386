//! Inspects a connection from a second connection to the same server, with `CLIENT LIST`.

use super::{Connection, SetupConnection};
use crate::error::Error;
use crate::resp::Reply;

/// How a server identifies a connection.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Identity {
    /// The run id of the server process. Several processes may serve one address.
    pub server: String,
    /// The reply to `CLIENT ID`.
    pub client_id: i64,
    /// `redis` or `valkey`.
    pub product: &'static str,
}

/// What a server reports about a connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Activity {
    /// The server executes a command, keeps it waiting, or has buffered arguments or a part of a reply.
    Busy,
    /// The server has input that it has not executed, although the connection is not blocked. That is the start of a
    /// command, or the rest of a batch that Valkey 9 ignores after a pause (valkey-io/valkey#4531).
    AwaitsInput,
    /// The server has replied to everything that it received, or has closed the connection.
    Idle,
    /// Another server has replied, or the ACL denies `CLIENT`.
    Unknown,
}

/// Asks the server of `checker` about the connection `other`.
pub async fn query_activity(checker: &Connection, other: &Connection) -> Result<Activity, Error> {
    let Some((id, own)) = same_server(checker, other).zip(checker.identity()) else {
        return Ok(Activity::Unknown);
    };

    let mut setup = SetupConnection::new(checker);
    let mut both = redis::cmd("client");
    both.arg("LIST").arg("ID").arg(id).arg(own.client_id);
    let mut replies = setup.ask(&[both]).await?;
    if matches!(replies.first(), Some(Reply::Error(text)) if !text.starts_with("NOPERM")) {
        // Before Redis 6.2, CLIENT LIST has no ID and lists all connections.
        let mut all = redis::cmd("client");
        all.arg("LIST");
        replies = setup.ask(&[all]).await?;
    }

    Ok(match replies.first() {
        // If the checker itself is not in the list, a proxy is in between, whose connections have other ids.
        Some(Reply::Text(list)) if line_of(list, own.client_id).is_some() => activity(list, id),
        _ => Activity::Unknown,
    })
}

/// Reads the state of `other` and closes it, in one transaction. Returns `Some(true)` if the server kept the oldest
/// command in flight waiting, so that it has executed none of them. Returns `None` if the server did not close the
/// connection.
pub async fn close_postponed(
    checker: &Connection,
    other: &Connection,
) -> Result<Option<bool>, Error> {
    let Some(id) = same_server(checker, other) else { return Ok(None) };

    let command = |words: [&str; 2]| {
        let mut command = redis::cmd("client");
        command.arg(&words).arg(id);
        command
    };
    let (list, kill) = (command(["LIST", "ID"]), command(["KILL", "ID"]));
    let all = [redis::cmd("multi"), list, kill, redis::cmd("exec")];
    let replies = SetupConnection::new(checker).ask(&all).await?;

    let Some(Reply::Array(results)) = replies.last() else { return Ok(None) };
    Ok(match results.as_slice() {
        [Reply::Text(list), Reply::Integer(1)] => Some(is_postponed(list, id)),
        _ => None,
    })
}

/// Closes `other`. Returns false if `checker` leads to another server, or if the server has not closed it.
pub async fn close_other(checker: &Connection, other: &Connection) -> Result<bool, Error> {
    let Some(id) = same_server(checker, other) else { return Ok(false) };
    let mut kill = redis::cmd("client");
    kill.arg("KILL").arg("ID").arg(id);
    Ok(SetupConnection::new(checker).ask(&[kill]).await? == [Reply::Integer(1)])
}

/// Returns the client id of `other` if both connections lead to the same server.
pub fn same_server(checker: &Connection, other: &Connection) -> Option<i64> {
    let (asked, known) = (checker.identity()?, other.identity()?);
    (asked.server == known.server).then_some(known.client_id)
}

/// True if the connections lead to different servers. False also if one of them hides its run id.
pub fn is_other_server(checker: &Connection, other: &Connection) -> bool {
    checker
        .identity()
        .zip(other.identity())
        .is_some_and(|(asked, known)| asked.server != known.server)
}

fn line_of(list: &str, id: i64) -> Option<&str> {
    // In RESP3, this is a verbatim string.
    let list = list.strip_prefix("txt:").unwrap_or(list);
    let id = format!("id={id}");
    list.lines().find(|line| line.split(' ').next() == Some(&id))
}

fn fields(line: &str) -> impl Iterator<Item = (&str, &str)> {
    line.split(' ').filter_map(|field| field.split_once('='))
}

/// Returns an empty string if the line lacks this field.
fn value_of<'a>(line: &'a str, name: &str) -> &'a str {
    fields(line).find(|(field, _)| *field == name).map_or("", |(_, value)| value)
}

/// These commands may be executing while their client is blocked, as may the commands of modules.
const RUNS_WHILE_BLOCKED: [&str; 7] =
    ["flushall", "flushdb", "wait", "waitaof", "debug", "failover", "shutdown"];

fn is_postponed(list: &str, id: i64) -> bool {
    let Some(line) = line_of(list, id) else { return false };
    let value = |name| value_of(line, name);
    let command = value("cmd");
    value("flags").contains('b')
        && ["obl", "oll", "omem"].iter().all(|name| value(name) == "0")
        && !command.is_empty()
        && !command.contains('.')
        && !RUNS_WHILE_BLOCKED.contains(&command)
}

/// Reads the line of connection `id` in a `CLIENT LIST`.
fn activity(list: &str, id: i64) -> Activity {
    let Some(line) = line_of(list, id) else { return Activity::Idle };
    if !matches!(value_of(line, "qbuf"), "" | "0") && !value_of(line, "flags").contains('b') {
        return Activity::AwaitsInput;
    }

    let busy = fields(line).any(|field| match field {
        // The connection is blocked, or in a transaction. Valkey's field `multi` does not return to -1 after one.
        ("flags", flags) => flags.contains(['b', 'x']),
        // Seconds since the connection was last active.
        ("idle", idle) => idle == "0",
        ("argv-mem" | "obl" | "oll" | "omem", bytes) => bytes != "0",
        _ => false,
    });
    if busy { Activity::Busy } else { Activity::Idle }
}

/// Returns the run id in the reply to `INFO server`.
pub fn run_id(info: &str) -> Option<&str> {
    info.lines().find_map(|line| line.strip_prefix("run_id:"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const IDLE: &str = "id=7 addr=127.0.0.1:4 laddr=127.0.0.1:6379 fd=8 name= age=9 idle=3 flags=N db=0 \
        sub=0 psub=0 ssub=0 multi=-1 qbuf=0 qbuf-free=0 argv-mem=0 multi-mem=0 rbs=1024 rbp=0 obl=0 oll=0 \
        omem=0 tot-mem=1928 events=r cmd=role user=default redir=-1 resp=2\n";

    #[test]
    fn a_connection_is_busy_while_anything_is_left_to_do_for_it() {
        assert_eq!(activity(IDLE, 7), Activity::Idle);
        assert_eq!(activity(&IDLE.replace("multi=-1", "multi=0"), 7), Activity::Idle);
        for (nothing, something) in [
            ("flags=N", "flags=b"),
            ("flags=N", "flags=xb"),
            ("idle=3", "idle=0"),
            ("flags=N", "flags=x"),
            ("argv-mem=0", "argv-mem=20"),
            ("obl=0", "obl=5"),
            ("oll=0", "oll=1"),
            ("omem=0", "omem=20504"),
        ] {
            let line = IDLE.replace(nothing, something);
            assert_eq!(activity(&line, 7), Activity::Busy, "{something}");
            assert_eq!(activity(&format!("txt:{line}"), 7), Activity::Busy, "{something}");
        }
    }

    #[test]
    fn a_connection_with_buffered_input_awaits_more_unless_it_is_blocked() {
        let line = IDLE.replace(" qbuf=0", " qbuf=16384");
        assert_eq!(activity(&line, 7), Activity::AwaitsInput);
        assert_eq!(activity(&line.replace("flags=N", "flags=b"), 7), Activity::Busy);
    }

    #[test]
    fn a_postponed_command_has_not_run_but_a_self_blocking_one_may_have() {
        let waits = IDLE.replace("flags=N", "flags=b").replace("cmd=role", "cmd=incr");
        assert!(is_postponed(&waits, 7) && !is_postponed(&waits, 8) && !is_postponed(IDLE, 7));
        for changed in
            [("cmd=incr", "cmd=flushall"), ("cmd=incr", "cmd=graph.query"), ("oll=0", "oll=1")]
        {
            assert!(!is_postponed(&waits.replace(changed.0, changed.1), 7), "{changed:?}");
        }
    }

    #[test]
    fn a_connection_that_is_not_listed_is_closed() {
        let other = IDLE.replace("id=7", "id=70").replace("flags=N", "flags=b");
        assert_eq!(activity(&other, 7), Activity::Idle);
        assert_eq!(
            activity(&format!("{other}{}", IDLE.replace("flags=N", "flags=b")), 7),
            Activity::Busy
        );
    }

    #[test]
    fn parses_the_run_id() {
        let info = "# Server\r\nredis_version:7.0.15\r\nrun_id:0f3a\r\ntcp_port:6379\r\n";
        assert_eq!(run_id(info), Some("0f3a"));
        assert_eq!(run_id("# Server\r\n"), None);
    }
}
