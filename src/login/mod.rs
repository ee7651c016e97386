//! User names and passwords. They are read again for each connection, because passwords may change while a
//! client runs.

mod redact;

use crate::error::Error;
use redact::redact;
use std::fmt;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::timeout;
use zeroize::Zeroizing;

/// A password, which is never printed.
#[derive(Clone, PartialEq, Eq)]
pub struct Secret(Zeroizing<String>);

impl Secret {
    pub fn new(secret: impl Into<String>) -> Self {
        Self(Zeroizing::new(secret.into()))
    }

    /// The secret itself, to be sent to the server.
    pub fn expose(&self) -> &str {
        &self.0
    }

    /// Describes a likely mistake in the password without quoting it, for error messages.
    fn likely_mistake(&self) -> Option<&'static str> {
        let is_invisible = |letter: char| {
            letter.is_whitespace()
                || matches!(letter, '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}')
        };

        // Env files and Kubernetes leave a placeholder unchanged if the variable does not exist.
        let is_placeholder = ["${", "$("].iter().any(|start| self.0.starts_with(start))
            && self.0.ends_with(['}', ')']);
        let (first, last) = (self.0.chars().next()?, self.0.chars().next_back()?);

        if matches!(last, '\n' | '\r') {
            Some("ends in a line break")
        } else if is_invisible(last) {
            Some("ends in whitespace or an invisible character")
        } else if is_invisible(first) {
            Some("begins with whitespace or an invisible character")
        } else if self.0.len() > 1 && first == last && matches!(first, '"' | '\'' | '`') {
            Some("is enclosed in quotation marks, which were sent as part of it")
        } else if ["null", "undefined"].contains(&self.0.as_str()) {
            Some("is the word that pm2 writes for a value that is missing")
        } else if is_placeholder {
            Some("is a placeholder that was not substituted")
        } else if self.0.contains(" #") {
            Some("has a # after a space: a comment was sent as part of it")
        } else {
            None
        }
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Secret(***)")
    }
}

/// A user name and a password, both optional.
#[derive(Debug, Clone, Default)]
pub struct Credentials {
    /// ACL user; without it, the server uses `default`.
    pub username: Option<String>,
    pub password: Option<Secret>,
    /// The variable or option that the password comes from, for error messages.
    pub source: Option<String>,
}

impl Credentials {
    /// The `AUTH` command in RESP, or `None` if there is nothing to authenticate with.
    ///
    /// It is encoded here because a `redis::Cmd` would leave copies of the password in memory.
    pub fn auth_command(&self) -> Option<Zeroizing<Vec<u8>>> {
        let password = self.password.as_ref().map(Secret::expose);
        let arguments = match (&self.username, password) {
            (Some(user), password) => vec![user, password.unwrap_or_default()],
            (None, password) => vec![password?],
        };

        let name = format!("*{}\r\n$4\r\nauth\r\n", arguments.len() + 1);
        let lengths: Vec<_> = arguments.iter().map(|text| format!("${}\r\n", text.len())).collect();
        let mut parts = vec![name.as_bytes()];
        for (length, text) in lengths.iter().zip(arguments) {
            parts.extend([length.as_bytes(), text.as_bytes(), b"\r\n"]);
        }
        // `concat` allocates once, so no partial copy is freed.
        Some(Zeroizing::new(parts.concat()))
    }

    /// The error for a rejected login. It contains the server's reply, without the password.
    pub fn rejected(&self, reply: &str) -> Error {
        // Redis' own replies are replaced: masking a password such as "password" in them would reveal it.
        let message = if reply.starts_with("WRONGPASS invalid username-password pair") {
            "WRONGPASS the server refuses the username or the password".to_owned()
        } else if reply.starts_with("NOAUTH Authentication required") {
            "NOAUTH the server requires a password".to_owned()
        } else if reply == "ERR invalid password" {
            reply.to_owned()
        } else {
            format!("the server rejected the login: {}", self.redact(reply))
        };
        self.add_hint(Error::auth(message))
    }

    /// An error reply of the server, without anything that resembles the password.
    pub fn redact(&self, reply: &str) -> String {
        redact(reply, self.password.as_ref().map_or("", Secret::expose))
    }

    /// Adds a likely mistake in the password, or else its source, to an authentication error.
    pub fn add_hint(&self, error: Error) -> Error {
        if !error.is_auth() {
            return error;
        }
        let likely_mistake = self.password.as_ref().map(Secret::likely_mistake);
        match (likely_mistake, self.source.as_deref()) {
            (Some(Some(likely_mistake)), source) => {
                error.hint(format_args!("{} {likely_mistake}", source.unwrap_or("the password")))
            }
            (Some(None), Some(source)) => error.hint(format_args!("see {source}")),
            (None, Some(source)) => error.hint(format_args!("{source} is not set")),
            (_, None) => error,
        }
    }
}

/// Asks the application for the password; [`Login::set`] receives the result.
type Callback = Box<dyn Fn() + Send + Sync>;

#[derive(Default)]
struct State {
    credentials: Credentials,
    /// The application must be asked for each connection.
    ask: bool,
}

/// The current credentials for data nodes or for Sentinels.
#[derive(Default)]
pub struct Login {
    state: watch::Sender<State>,
    ask: OnceLock<Callback>,
    /// A server has rejected the current password.
    is_rejected: AtomicBool,
}

impl Login {
    /// Sets the function that asks the application.
    pub fn ask_with(&self, ask: Callback) {
        // Set once, before the first connection.
        let _ = self.ask.set(ask);
    }

    /// Sets the login for new connections. With `ask`, the application is asked again for each.
    pub fn set(&self, credentials: Credentials, ask: bool) {
        if self.state.borrow().credentials.password != credentials.password {
            self.is_rejected.store(false, Ordering::Relaxed);
        }
        self.state.send_replace(State { credentials, ask });
    }

    /// Notes that a server has rejected the current password. Returns true only for the first server.
    pub fn mark_rejected(&self) -> bool {
        !self.is_rejected.swap(true, Ordering::Relaxed)
    }

    /// True if both have the same credentials. Two password functions never count as equal.
    pub fn is_equivalent(&self, other: &Self) -> bool {
        let fixed = |login: &Self| {
            let state = login.state.borrow();
            let Credentials { username, password, .. } = &state.credentials;
            (!state.ask).then(|| (username.clone(), password.clone()))
        };
        std::ptr::eq(self, other) || fixed(self).is_some_and(|own| Some(own) == fixed(other))
    }

    /// Waits until the password function has returned other credentials than `used`, and returns them.
    pub async fn changed_from(&self, used: &Credentials) -> Credentials {
        let is_new = |state: &State| {
            state.ask
                && state.credentials.password.is_some()
                && state.credentials.password != used.password
        };
        // This cannot fail, because `self` owns the sender.
        let _ = self.state.subscribe().wait_for(is_new).await;
        self.state.borrow().credentials.clone()
    }

    /// The credentials for a new connection. `limit` is the timeout for the password function.
    pub async fn credentials(&self, limit: Duration) -> Result<Credentials, Error> {
        if self.state.borrow().ask
            && let Some(ask) = self.ask.get()
        {
            let mut answers = self.state.subscribe();
            ask();
            let answer = timeout(limit, answers.changed()).await;
            answer.map_err(|_| Error::timed_out("the password function"))?.ok();
        }
        Ok(self.state.borrow().credentials.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Arc;

    const LIMIT: Duration = Duration::from_secs(1);

    fn password(secret: &str) -> Credentials {
        Credentials { password: Some(Secret::new(secret)), ..Credentials::default() }
    }

    #[test]
    fn debug_output_hides_the_password() {
        assert!(!format!("{:?}", password("hunter2")).contains("hunter2"));
    }

    #[test]
    fn logins_are_alike_only_with_equal_fixed_credentials() {
        let login = |secret, ask| {
            let login = Login::default();
            login.set(password(secret), ask);
            login
        };
        let own = login("old", false);
        assert!(own.is_equivalent(&login("old", false)));
        assert!(!own.is_equivalent(&login("new", false)));
        own.set(password("new"), false);
        assert!(own.is_equivalent(&login("new", false)));
        let asked = login("new", true);
        assert!(
            asked.is_equivalent(&asked)
                && !asked.is_equivalent(&own)
                && !asked.is_equivalent(&login("new", true))
        );
    }

    #[test]
    fn names_a_likely_mistake_without_quoting_the_password() {
        let cases = [
            ("hunter2\r\n", "ends in a line break"),
            ("hunter2 ", "ends in whitespace"),
            ("\u{feff}hunter2", "begins with"),
            ("\"hunter2\"", "quotation marks"),
            ("hunter2 # of the test system", "comment"),
            ("null", "pm2"),
            ("${hunter2}", "placeholder"),
            ("$(hunter2)", "placeholder"),
        ];
        for (secret, expected) in cases {
            let error = password(secret).rejected("WRONGPASS invalid");
            assert!(error.message().contains(expected), "{error}");
            assert!(!error.message().contains("hunter2"));
        }

        let plain = password("hunter2").rejected("WRONGPASS invalid");
        assert!(!plain.message().contains("the password "), "{plain}");

        let source = Some("VARIABLE".to_owned());
        let given = Credentials { source: source.clone(), ..password("hunter2") };
        assert!(given.rejected("WRONGPASS").message().ends_with("(see VARIABLE)"));
        let absent = Credentials { source, ..Credentials::default() };
        assert!(absent.rejected("NOAUTH").message().ends_with("(VARIABLE is not set)"));
    }

    #[tokio::test(start_paused = true)]
    async fn the_application_is_asked_for_each_connection() {
        let login = Arc::new(Login::default());
        login.set(Credentials::default(), true);
        // Weak, because `login` owns this function.
        let answering = Arc::downgrade(&login);
        let asked = std::sync::atomic::AtomicUsize::new(0);
        login.ask_with(Box::new(move || {
            let times = asked.fetch_add(1, Ordering::Relaxed);
            answering.upgrade().unwrap().set(password(&times.to_string()), true);
        }));
        for expected in ["0", "1"] {
            let found = login.credentials(LIMIT).await.unwrap().password.unwrap();
            assert_eq!(found.expose(), expected);
        }
        login.set(password("fixed"), false);
        let found = login.credentials(LIMIT).await.unwrap().password.unwrap();
        assert_eq!(found.expose(), "fixed");
    }

    #[tokio::test(start_paused = true)]
    async fn times_out_if_the_application_does_not_reply() {
        let login = Login::default();
        login.set(Credentials::default(), true);
        login.ask_with(Box::new(|| {}));
        assert!(login.credentials(LIMIT).await.is_err());
    }
}
