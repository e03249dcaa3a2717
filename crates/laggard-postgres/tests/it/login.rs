//! Compares the detector's login with that of psql, at a real server.

use std::{fs, process::Command};

use Expected::{Both, Neither, OnlyPsql};

use super::server::{PASSWORD, Server};

/// Shell functions that make certificates in the server's folder. `root` exists already, and
/// `root.crt` is what the clients trust.
const TOOLS: &str = r#"
CA=basicConstraints=critical,CA:TRUE
LEAF=basicConstraints=CA:FALSE
NAMED=subjectAltName=DNS:localhost
LIMITED='nameConstraints=critical,permitted;DNS:example.org'
# Usage: [DAYS=N] [CN=NAME] issue NAME ISSUER [EXTENSION...]
issue() {
  name=$1 issuer=$2; shift 2
  [ $name = server ] && subject=${CN:-localhost} || subject=$name
  [ -f $name.key ] || openssl genpkey -algorithm ec -pkeyopt ec_paramgen_curve:P-256 -out $name.key
  openssl req -new -key $name.key -subj /CN=$subject -out $name.csr
  options="-CA $issuer.crt -CAkey $issuer.key -CAcreateserial"
  [ $name != $issuer ] || options="-signkey $name.key"
  [ $# = 0 ] || { printf '%s\n' "$@" >extensions; options="$options -extfile extensions"; }
  openssl x509 -req -in $name.csr -days ${DAYS:-9} $options -out $name.crt
}
send() { cat $1.crt >>server.crt; }
trust() { cat $1.crt >>root.crt; }
issue root root $CA
"#;
const VERIFY_FULL: &str = "sslmode=verify-full&sslrootcert=data/root.crt";
const VERIFY_CA: &str = "sslmode=verify-ca&sslrootcert=data/root.crt";

const STRANGER: &str = "does not come from an authority in sslrootcert";
const UNFIT: &str = "has expired, is not valid yet, or is not meant for a server";
const NO_CHAIN: &str = "no valid chain";
const NOT_DIRECT: &str = "put that one into sslrootcert";
const WRONG_NAME: &str = "not valid for the host's name";

/// Who logs in, with words from the detector's refusal. There is no case in which only it does.
#[derive(Debug, Clone, Copy)]
enum Expected {
    Both,
    Neither(&'static str),
    OnlyPsql(&'static str),
}

/// Each chain has a name, a script that makes it, and the result of `verify-ca` and `verify-full`.
#[rustfmt::skip]
const CHAINS: &[(&str, &str, Expected)] = &[
    ("signed by the root", "issue server root", Both),
    ("TLS 1.2", "issue server root; echo \"ssl_max_protocol_version = 'TLSv1.2'\" >>postgresql.conf", Both),
    ("its own authority", "issue server server $CA; cp server.crt root.crt", Both),
    ("its own authority, expired", "DAYS=-1 issue server server $CA; cp server.crt root.crt", Neither(UNFIT)),
    ("its own authority, for clients", "issue server server extendedKeyUsage=clientAuth; cp server.crt root.crt", Neither(UNFIT)),
    ("trusted without its root", "issue server root $NAMED; cp server.crt root.crt", Neither(STRANGER)),
    ("expired", "DAYS=-1 issue server root", Neither(UNFIT)),
    ("its key may only sign certificates", "issue server root $NAMED keyUsage=keyCertSign", Neither(UNFIT)),
    ("an authority as the server", "issue server root $CA $NAMED", OnlyPsql(NO_CHAIN)),
    ("a root of version 1", "issue root root; issue server root", Both),
    ("another root of that name", "issue server root; rm root.key; issue root root $CA", Neither(NOT_DIRECT)),
    ("a renewed root", "issue server root; cp root.crt new.crt; DAYS=-1 issue root root $CA; trust new", Both),
    ("an expired root", "issue server root $NAMED; DAYS=-1 issue root root $CA", Neither(NO_CHAIN)),
    ("a root that is no authority", "issue root root $LEAF; issue server root $NAMED", Neither(NO_CHAIN)),
    ("a root for clients", "issue root root $CA extendedKeyUsage=clientAuth; issue server root $NAMED", Neither(NO_CHAIN)),
    ("a root with an unknown rule", "issue root root $CA 1.2.3.4=critical,ASN1:NULL; issue server root", Neither(NOT_DIRECT)),
    ("a root that allows no intermediate", "issue root root $CA,pathlen:0; issue middle root $CA; issue server middle $NAMED; send middle", Neither(NO_CHAIN)),
    ("no intermediate allowed, with a common name", "issue root root $CA,pathlen:0; issue middle root $CA; issue server middle; trust middle", Neither(NOT_DIRECT)),
    ("a sent intermediate", "issue middle root $CA; issue server middle $NAMED; send middle", Both),
    ("the manual's intermediate", "issue middle root $CA; issue server middle; send middle", OnlyPsql(NOT_DIRECT)),
    ("the manual's intermediate, trusted", "issue middle root $CA; issue server middle; send middle; trust middle", Both),
    ("the manual's intermediate, with version 3", "issue middle root $CA; issue server middle $LEAF; trust middle", Both),
    ("an intermediate without its root", "issue middle root $CA; issue server middle $NAMED; cp middle.crt root.crt", Neither(NO_CHAIN)),
    ("no root, with a common name", "issue middle root $CA; issue server middle; cp middle.crt root.crt", Neither(NOT_DIRECT)),
    ("an expired copy of the intermediate", "issue middle root $CA; issue server middle $NAMED; send middle; DAYS=-1 issue middle root $CA; trust middle", Neither(NO_CHAIN)),
    ("an intermediate that is no authority", "issue middle root $LEAF; issue server middle; trust middle", Neither(NOT_DIRECT)),
    ("an intermediate that may not sign", "issue middle root $CA keyUsage=digitalSignature; issue server middle $NAMED; send middle", Neither(NO_CHAIN)),
    ("an intermediate for clients", "issue middle root $CA extendedKeyUsage=clientAuth; issue server middle; send middle", Neither(NOT_DIRECT)),
    ("an intermediate for clients, trusted", "issue middle root $CA extendedKeyUsage=clientAuth; issue server middle; trust middle", Neither(NOT_DIRECT)),
    ("limited names", "issue middle root $CA $LIMITED; CN=localhost.localdomain issue server middle $LEAF; send middle", Neither(NOT_DIRECT)),
    ("limited names, trusted", "issue middle root $CA $LIMITED; CN=localhost.localdomain issue server middle $LEAF; trust middle", Neither(NOT_DIRECT)),
    ("limited alternative names", "issue middle root $CA $LIMITED; issue server middle $NAMED; send middle", Neither(NO_CHAIN)),
];

/// One attempt to log in. The clients start in the server's folder, which is also their home.
#[derive(Debug, Clone, Copy)]
struct Attempt {
    host: &'static str,
    parameters: &'static str,
    variables: &'static [(&'static str, &'static str)],
}

impl Attempt {
    fn new(parameters: &'static str) -> Self {
        Self {
            host: "localhost",
            parameters,
            variables: &[],
        }
    }

    /// Returns true if `command` has printed `success`, and all that it has printed.
    fn run(self, server: &Server, command: &mut Command, success: &str) -> (bool, String) {
        let output = command
            .current_dir(&server.folder.0)
            .env("HOME", &server.folder.0)
            .env("PGPASSWORD", PASSWORD)
            .envs(self.variables.iter().copied())
            .output()
            .expect("the program starts");
        let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        (text.contains(success), text)
    }

    /// Returns what has happened, unless that was expected.
    fn surprise(self, server: &Server, expected: Expected) -> Option<String> {
        let Self {
            host, parameters, ..
        } = self;
        let port = server.port;
        let url = format!("postgresql://app@{host}:{port}/postgres?{parameters}");
        let mut psql = Command::new(server.programs.path("psql"));
        psql.args(["-XAtwc", "select 'logged ' || 'in'", &url]);
        let (psql_is_in, psql) = self.run(server, &mut psql, "logged in");
        let mut detector = server.folder.detector(&["--server", &url, "--", "env"]);
        let (is_in, detector) = self.run(server, &mut detector, "DATABASE_REPLICA_URL=");
        assert!(!detector.contains(PASSWORD), "{detector}");

        let is_expected = match expected {
            Both => psql_is_in && is_in,
            Neither(words) => !psql_is_in && !is_in && detector.contains(words),
            OnlyPsql(words) => psql_is_in && !is_in && detector.contains(words),
        };
        let detector = if is_in { "logged in\n" } else { &detector };
        (!is_expected).then(|| format!("{self:?}, {expected:?}\npsql: {psql}detector: {detector}"))
    }
}

fn start(script: &str) -> Option<Server> {
    Server::start_after(&format!("{TOOLS}{script}"))
}

#[track_caller]
fn assert_logins(server: &Server, cases: &[(Attempt, Expected)]) {
    let surprises: Vec<String> = cases
        .iter()
        .filter_map(|(attempt, expected)| attempt.surprise(server, *expected))
        .collect();
    assert!(surprises.is_empty(), "{}", surprises.join("\n"));
}

#[test]
#[ignore = "needs PostgreSQL"]
fn no_chain_is_trusted_that_psql_refuses() {
    let mut surprises = Vec::new();
    for (name, script, expected) in CHAINS {
        let Some(server) = start(script) else {
            return;
        };
        // `verify-ca` shows the verdict on a chain whose name is not this host's.
        for parameters in [VERIFY_CA, VERIFY_FULL] {
            let surprise = Attempt::new(parameters).surprise(&server, *expected);
            surprises.extend(surprise.map(|text| format!("{name}: {text}")));
        }
        let unchecked = Attempt::new("sslmode=require").surprise(&server, Both);
        surprises.extend(unchecked.map(|text| format!("{name}: {text}")));
    }
    assert!(surprises.is_empty(), "{}", surprises.join("\n"));
}

#[test]
#[ignore = "needs PostgreSQL"]
fn only_verify_full_checks_the_name() {
    let by_address = |parameters| Attempt {
        host: "127.0.0.1",
        ..Attempt::new(parameters)
    };
    for (script, expected) in [
        ("issue server root", Neither(WRONG_NAME)),
        ("issue server root $NAMED", Neither(WRONG_NAME)),
        ("CN=127.0.0.1 issue server root", Both),
        ("issue server root subjectAltName=IP:127.0.0.1", Both),
        (
            "CN=127.0.0.1 issue server root $NAMED",
            OnlyPsql(WRONG_NAME),
        ),
    ] {
        let Some(server) = start(script) else {
            return;
        };
        let cases = [
            (by_address(VERIFY_CA), Both),
            (by_address(VERIFY_FULL), expected),
        ];
        assert_logins(&server, &cases);
    }
}

#[test]
#[ignore = "needs PostgreSQL"]
fn a_url_is_checked_no_less_than_in_psql() {
    let Some(server) = start("issue server root $NAMED; issue other other $CA") else {
        return;
    };
    let url = Attempt::new;
    let with = |variables| Attempt {
        variables,
        ..url("")
    };
    #[rustfmt::skip]
    let cases = [
        (url(""), Both),
        (url("sslmode=allow"), Both),
        (url("sslmode=disable"), Neither("no encryption")),
        (url("sslmode="), Neither("has an sslmode other than")),
        (url("password=wrong"), Neither("password authentication failed")),
        (url("sslmode=verify-full"), Neither("write sslrootcert=system")),
        (url("sslmode=verify-ca&sslrootcert=system"), Neither("needs sslmode=verify-full")),
        (url("sslrootcert=data/other.crt"), Neither(STRANGER)),
        (url("sslmode=require&sslrootcert=data/other.crt"), Neither(STRANGER)),
        (url("sslmode=require&sslrootcert=data/PG_VERSION"), Neither("cannot read sslrootcert")),
        (url("sslmode=require&sslrootcert=missing.crt"), OnlyPsql("cannot read sslrootcert")),
        (url("connect_timeout=60"), OnlyPsql("has a parameter other than")),
        (with(&[("PGGSSENCMODE", "disable")]), Both),
        (with(&[("PGTARGETSESSIONATTRS", "standby")]), Neither("unset PGTARGETSESSIONATTRS")),
        (with(&[("PGSSLMINPROTOCOLVERSION", "TLSv1.3")]), OnlyPsql("unset PGSSLMINPROTOCOLVERSION")),
    ];
    assert_logins(&server, &cases);

    let home = &server.folder.0;
    fs::create_dir(home.join(".postgresql")).expect("our own folder");
    for (root, expected) in [("other", Neither(STRANGER)), ("root", Both)] {
        let certificate = server.folder.read(&format!("data/{root}.crt"));
        server.folder.write(".postgresql/root.crt", &certificate);
        let modes = ["", "sslmode=require", "sslmode=verify-full"];
        assert_logins(&server, &modes.map(|mode| (url(mode), expected)));
    }
    server.folder.write(".postgresql/root.crl", "");
    assert_logins(&server, &[(url(""), OnlyPsql("root.crl"))]);
}

#[test]
#[ignore = "needs PostgreSQL"]
fn tls_is_given_up_only_where_psql_gives_it_up() {
    let script = "issue other other $CA; issue middle root $CA; issue server middle; send middle";
    let url = Attempt::new;
    let Some(server) = start(&format!(
        "{script}; sed -i.old s/hostssl/hostnossl/ pg_hba.conf"
    )) else {
        return;
    };
    let cases = [
        (url(""), Both),
        (url("sslmode=allow"), Both),
        (url("sslrootcert=data/other.crt"), Both),
        (url("sslrootcert=data/root.crt"), OnlyPsql(NOT_DIRECT)),
        (url("sslmode=require"), Neither("SSL encryption")),
        (url("channel_binding=require"), Neither("channel binding")),
    ];
    assert_logins(&server, &cases);
}
