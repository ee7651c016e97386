//! Reads the error replies of a Sentinel from the errors of the redis crate.

use crate::error::is_unavailable_command;
use redis::RedisError;

/// The error reply that an error of the redis crate stands for.
pub fn reply_text(error: &RedisError) -> Option<String> {
    Some(format!("{} {}", error.code()?, error.detail().unwrap_or_default()))
}

/// True if the Sentinel denies the command, or does not know it.
pub fn is_unavailable(error: &RedisError) -> bool {
    reply_text(error).is_some_and(|reply| is_unavailable_command(&reply))
}
