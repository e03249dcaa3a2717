//! The URL of the user's server, by "Connection URIs" in the PostgreSQL manual.

use std::{collections::BTreeMap, fmt, path::PathBuf};

use percent_encoding::percent_decode_str;

use crate::error::StartError;

/// The variables with which libpq would demand more of a server or choose another, and which laggard
/// does not follow. Each has the values that demand nothing.
const UNSUPPORTED_VARIABLES: [(&str, &[&str]); 14] = [
    ("PGGSSENCMODE", &["disable", "prefer"]),
    ("PGHOSTADDR", &[]),
    ("PGMINPROTOCOLVERSION", &["3.0"]),
    ("PGREQUIREAUTH", &[]),
    ("PGREQUIREPEER", &[]),
    ("PGREQUIRESSL", &["0"]),
    ("PGSERVICE", &[]),
    ("PGSSLCERTMODE", &["disable", "allow"]),
    ("PGSSLCRL", &[]),
    ("PGSSLCRLDIR", &[]),
    ("PGSSLMAXPROTOCOLVERSION", &["TLSv1.3"]),
    ("PGSSLMINPROTOCOLVERSION", &["TLSv1", "TLSv1.1", "TLSv1.2"]),
    ("PGSSLNEGOTIATION", &["postgres"]),
    ("PGTARGETSESSIONATTRS", &["any"]),
];

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, strum::EnumString)]
#[strum(serialize_all = "kebab-case")]
pub(super) enum SslMode {
    Disable,
    Allow,
    Prefer,
    Require,
    VerifyCa,
    VerifyFull,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::EnumString)]
#[strum(serialize_all = "lowercase")]
pub(super) enum BindingMode {
    Disable,
    Prefer,
    Require,
}

/// Where the trusted certificates are.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Roots {
    /// In `~/.postgresql/root.crt`, if that exists.
    Default,
    File(PathBuf),
    System,
}

/// A password, which `Debug` does not show.
#[derive(Clone)]
pub(super) struct Password(pub(super) String);

impl fmt::Debug for Password {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Password")
    }
}

#[derive(Debug)]
pub(super) struct Address {
    /// A name, an IP address, or the absolute path of the folder with the server's socket.
    pub(super) host: String,
    pub(super) port: u16,
    pub(super) user: String,
    pub(super) password: Option<Password>,
    pub(super) database: String,
    pub(super) ssl_mode: SslMode,
    pub(super) roots: Roots,
    pub(super) channel_binding: BindingMode,
}

impl Address {
    /// Parses `url`. What it leaves out comes from libpq's variables, which `variable` looks up.
    pub(super) fn parse(
        url: &str,
        variable: impl Fn(&str) -> Option<String>,
    ) -> Result<Self, StartError> {
        let mut parts = parts(url)?;
        for (name, harmless) in UNSUPPORTED_VARIABLES {
            if variable(name).is_some_and(|value| !value.is_empty() && !harmless.contains(&&*value))
            {
                return Err(StartError::Variable(name));
            }
        }
        // An empty mode is an error, but any other empty value stands for the default.
        let mut mode = |key: &str, name: &str| parts.remove(key).or_else(|| variable(name));
        let ssl_mode = mode("sslmode", "PGSSLMODE").map(|mode| mode.parse());
        let ssl_mode = ssl_mode.transpose().map_err(|_| {
            StartError::Url(
                "has an sslmode other than disable, allow, prefer, require, verify-ca or verify-full",
            )
        })?;
        let binding = mode("channel_binding", "PGCHANNELBINDING")
            .map_or(Ok(BindingMode::Prefer), |mode| mode.parse());
        let mut take = |key: &str, name: &str| mode(key, name).filter(|value| !value.is_empty());

        let user = take("user", "PGUSER")
            .or_else(|| variable("USER"))
            .ok_or(StartError::Url("names no user"))?;
        let host = take("host", "PGHOST").unwrap_or_else(|| "localhost".to_owned());
        let port = take("port", "PGPORT").map_or(Ok(5432), |port| port.parse());
        let roots = match take("sslrootcert", "PGSSLROOTCERT") {
            None => Roots::Default,
            Some(name) if name == "system" => Roots::System,
            Some(name) => Roots::File(name.into()),
        };
        let ssl_mode = match (&roots, ssl_mode) {
            // Anyone can get a certificate from the system's roots, so the name must fit too.
            (Roots::System, None | Some(SslMode::VerifyFull)) => SslMode::VerifyFull,
            (Roots::System, Some(_)) => {
                return Err(StartError::Url(
                    "has sslrootcert=system, which needs sslmode=verify-full",
                ));
            }
            (_, mode) => mode.unwrap_or(SslMode::Prefer),
        };
        let address = Self {
            // libpq uses no TLS on a local socket.
            ssl_mode: if host.starts_with('/') {
                SslMode::Disable
            } else {
                ssl_mode
            },
            host,
            port: port
                .map_err(|_| StartError::Url("has a port that is not a number up to 65535"))?,
            password: take("password", "PGPASSWORD").map(Password),
            database: take("dbname", "PGDATABASE").unwrap_or_else(|| user.clone()),
            user,
            roots,
            channel_binding: binding.map_err(|_| {
                StartError::Url("has a channel_binding other than disable, prefer or require")
            })?,
        };
        if address.host.contains(',') {
            return Err(StartError::Url("names several hosts"));
        }
        if !parts.is_empty() {
            return Err(StartError::Url(
                "has a parameter other than host, sslmode, sslrootcert or channel_binding",
            ));
        }
        Ok(address)
    }
}

/// Returns the decoded parts of a URL under libpq's names.
fn parts(url: &str) -> Result<BTreeMap<&str, String>, StartError> {
    let rest = url
        .strip_prefix("postgresql://")
        .or(url.strip_prefix("postgres://"));
    let rest = rest.ok_or(StartError::Url("does not begin with postgresql://"))?;
    let (rest, query) = rest.split_once('?').unwrap_or((rest, ""));
    let (authority, database) = rest.split_once('/').unwrap_or((rest, ""));
    if database.contains('@') {
        return Err(StartError::Url(
            "has a / in its password, where it must be written as %2F",
        ));
    }
    let (login, server) = authority.rsplit_once('@').unwrap_or(("", authority));
    let (user, password) = login.split_once(':').unwrap_or((login, ""));
    // The colons of an IPv6 address stand in brackets, and do not begin a port.
    let (host, port) = match server.rsplit_once(':') {
        Some(host_and_port) if !server.ends_with(']') => host_and_port,
        _ => (server, ""),
    };

    let host = host.trim_matches(['[', ']']);
    let mut parts = vec![
        ("user", user),
        ("password", password),
        ("host", host),
        ("port", port),
        ("dbname", database),
    ];
    parts.retain(|(_, value)| !value.is_empty());
    for parameter in query.split_terminator('&') {
        parts.push(
            parameter
                .split_once('=')
                .ok_or(StartError::Url("has a parameter without a value"))?,
        );
    }
    let decoded = |(key, value)| {
        (
            key,
            percent_decode_str(value).decode_utf8_lossy().into_owned(),
        )
    };
    Ok(parts.into_iter().map(decoded).collect())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn the_url_wins_over_the_variables() {
        let variable = |name: &str| {
            ["PGPASSWORD", "PGUSER"]
                .contains(&name)
                .then(|| "other".to_owned())
        };
        let address = Address::parse(
            "postgres://a%40b@[::1]:6000/shop?sslmode=require&sslrootcert=ca.pem",
            variable,
        )
        .unwrap();
        assert_eq!(
            [address.user, address.host, address.database],
            ["a@b", "::1", "shop"]
        );
        assert_eq!((address.port, address.ssl_mode), (6000, SslMode::Require));
        assert_eq!(address.roots, Roots::File("ca.pem".into()));
        assert_eq!(address.password.unwrap().0, "other");
    }

    proptest! {
        #![proptest_config(laggard_testkit_core::proptest_config(256))]

        #[test]
        fn no_part_of_a_password_is_ever_shown(signs in "[:@/?&=%1a]{0,4}") {
            let result = Address::parse(&format!("postgresql://ann:secret{signs}secret@db/shop"), |_| None);
            let shown = format!("{result:?}");
            prop_assert!(!shown.contains("secret"), "{}", shown);
        }
    }
}
