//! Repeats the warnings about expiring certificates while a client runs.

use super::connect_stream;
use crate::address::Address;
use crate::config::Config;
use crate::error::Error;
use crate::tls::{TlsContext, handshake_error, handshake_timed_out};
use std::sync::Arc;
use std::time::Duration;
use tokio::io::AsyncWriteExt;
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsConnector;

const CHECK_INTERVAL: Duration = Duration::from_hours(1);
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

/// Runs until it is dropped.
///
/// A connection may stay open for months, and does not show that its server has a new certificate. So while a
/// certificate is about to expire, this makes a TLS handshake with each server before it warns again.
pub async fn watch_certificates(config: Config) {
    loop {
        sleep(CHECK_INTERVAL).await;
        for context in config.tls_contexts() {
            for server in context.servers_to_recheck() {
                let handshake = Box::pin(handshake(&config, context, &server));
                let result = timeout(HANDSHAKE_TIMEOUT, handshake).await;
                let result = result.unwrap_or_else(|_| Err(handshake_timed_out(HANDSHAKE_TIMEOUT)));
                // After a TLS error the server is kept, because its certificate may have expired.
                if result.is_err_and(|error| !error.is_tls()) {
                    context.forget_server(&server);
                }
            }
            context.warn_about_expiry();
        }
    }
}

async fn handshake(
    config: &Config,
    context: &Arc<TlsContext>,
    server: &Address,
) -> Result<(), Error> {
    let tcp = connect_stream(config, server).await?;
    let connecting =
        TlsConnector::from(context.config().await).connect(context.name_for(&server.host)?, tcp);
    let mut stream = connecting.await.map_err(|error| handshake_error(&server.host, &error))?;
    context.record_handshake(server, stream.get_ref().1);
    // Without the closing alert, the server would log an error.
    let _ = stream.shutdown().await;
    Ok(())
}
