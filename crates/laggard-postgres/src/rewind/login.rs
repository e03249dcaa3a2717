//! Connects to the user's server, and logs in as the user that the client has asked for.

use std::{io, sync::Arc, time::Duration};

use postgres_protocol::authentication::{
    md5_hash,
    sasl::{ChannelBinding, SCRAM_SHA_256, SCRAM_SHA_256_PLUS, ScramSha256},
};
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::{TcpStream, UnixStream},
    time::timeout,
};
use tokio_rustls::{
    TlsConnector,
    rustls::{ClientConfig, pki_types::ServerName},
};

use super::{
    address::{Address, BindingMode, Password, SslMode},
    tls::{self, Distrust},
};
use crate::{
    connection::{Connection, Stream},
    wire::{self, Fields, OwnedMessage, Startup, authentication, from_client, from_server},
};

const LOGIN_TIMEOUT: Duration = Duration::from_secs(30);

/// The way to the user's server.
#[derive(Debug)]
pub(super) struct Upstream {
    pub(super) address: Address,
    tls: Arc<ClientConfig>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Transport {
    Plain,
    Tls,
}

/// The reason why an attempt with one transport has failed.
#[derive(Debug)]
enum AttemptError {
    /// The other transport may work, and no password has been sent.
    Transport(io::Error),
    Final(io::Error),
}

impl From<io::Error> for AttemptError {
    fn from(error: io::Error) -> Self {
        Self::Final(error)
    }
}

/// A connection during and after its login.
#[derive(Debug)]
pub(super) struct Login {
    pub(super) connection: Connection,
    /// The messages that a client expects in answer to its password.
    pub(super) greeting: Vec<u8>,
    /// Whether the server has asked for the password.
    pub(super) has_checked_password: bool,
    /// The hash that binds the login to the server's certificate.
    end_point: Option<Vec<u8>>,
}

impl Upstream {
    pub(super) fn new(address: Address) -> io::Result<Self> {
        Ok(Self {
            tls: tls::client_config(&address)?,
            address,
        })
    }

    /// Makes an attempt with each transport that `sslmode` allows, in libpq's order.
    async fn try_transports<F>(&self, attempt: impl Fn(Transport) -> F) -> io::Result<Login>
    where
        F: Future<Output = Result<Login, AttemptError>>,
    {
        let transports: &[Transport] = match self.address.ssl_mode {
            SslMode::Disable => &[Transport::Plain],
            SslMode::Allow => &[Transport::Plain, Transport::Tls],
            SslMode::Prefer => &[Transport::Tls, Transport::Plain],
            SslMode::Require | SslMode::VerifyCa | SslMode::VerifyFull => &[Transport::Tls],
        };
        let mut problems = Vec::new();
        for transport in transports {
            match attempt(*transport).await {
                Ok(login) => return Ok(login),
                Err(AttemptError::Transport(error)) => problems.push(error.to_string()),
                Err(AttemptError::Final(error)) => {
                    problems.push(error.to_string());
                    break;
                }
            }
        }
        problems.dedup();
        Err(io::Error::other(problems.join(", and then: ")))
    }

    async fn connect(&self, transport: Transport) -> Result<Login, AttemptError> {
        let Address {
            host,
            port,
            ssl_mode,
            ..
        } = &self.address;
        if host.starts_with('/') {
            return Ok(Login::new(
                UnixStream::connect(format!("{host}/.s.PGSQL.{port}")).await?,
                None,
            ));
        }
        let mut stream = TcpStream::connect((host.as_str(), *port)).await?;
        stream.set_nodelay(true)?;
        if transport == Transport::Plain {
            return Ok(Login::new(stream, None));
        }
        stream
            .write_all(&wire::packet(&wire::SSL_REQUEST.to_be_bytes()))
            .await?;
        match stream.read_u8().await? {
            b'S' => {}
            b'N' if *ssl_mode == SslMode::Prefer => return Ok(Login::new(stream, None)),
            _ => return Err(io::Error::other("it does not offer TLS").into()),
        }
        let name = ServerName::try_from(host.clone()).map_err(io::Error::other)?;
        let stream = TlsConnector::from(Arc::clone(&self.tls))
            .connect(name, stream)
            .await
            .map_err(handshake_error)?;
        let certificate = stream
            .get_ref()
            .1
            .peer_certificates()
            .and_then(<[_]>::first);
        let end_point = certificate.and_then(|certificate| tls::end_point_hash(certificate));
        Ok(Login::new(stream, end_point))
    }

    /// Logs in as the user of `startup`, with `password` or else the URL's. The server's messages
    /// after its acceptance of the password are still unread.
    pub(super) async fn log_in(
        &self,
        startup: &Startup,
        password: Option<&Password>,
    ) -> io::Result<Login> {
        let password = password.or(self.address.password.as_ref());
        let attempt = |transport| async move {
            let mut login = self.connect(transport).await?;
            login.connection.send(&startup.to_packet()).await?;
            // `pg_hba.conf` refuses a transport before the server asks for a password.
            let request = login.next_request().await;
            let request = request.map_err(AttemptError::Transport)?;
            login
                .authenticate(request, &self.address, startup.option("user"), password)
                .await?;
            Ok(login)
        };
        timeout(LOGIN_TIMEOUT, self.try_transports(attempt)).await?
    }

    pub(super) async fn cancel(&self, key: &[u8]) -> io::Result<()> {
        let login = self.try_transports(|transport| self.connect(transport));
        let mut connection = login.await?.connection;
        connection.send(&wire::cancel_request(key)).await?;
        // The server closes the connection when it has passed the request on.
        drop(connection.reader.fill().await);
        Ok(())
    }
}

/// Only a failure that libpq would share allows an attempt without TLS. After any other, laggard
/// would send in the clear what libpq encrypts.
fn handshake_error(error: io::Error) -> AttemptError {
    match tls::distrust_in(&error).cloned() {
        Some(reason @ Distrust::Stranger) => AttemptError::Transport(io::Error::other(reason)),
        Some(reason) => AttemptError::Final(io::Error::other(reason)),
        None => AttemptError::Final(error),
    }
}

impl Login {
    fn new(stream: impl Stream, end_point: Option<Vec<u8>>) -> Self {
        Self {
            connection: Connection::new(Box::new(stream)),
            greeting: Vec::new(),
            has_checked_password: false,
            end_point,
        }
    }

    async fn authenticate(
        &mut self,
        (method, data): (u32, Vec<u8>),
        address: &Address,
        user: &str,
        password: Option<&Password>,
    ) -> io::Result<()> {
        let password = || match password {
            Some(password) => Ok(password.0.as_bytes()),
            None => Err(io::Error::other(
                "it asks for a password, and none was given",
            )),
        };
        self.has_checked_password = method != authentication::OK;
        let offers_binding = method == authentication::SASL
            && data
                .split(|byte| *byte == 0)
                .any(|name| name == SCRAM_SHA_256_PLUS.as_bytes());
        let end_point = if address.channel_binding == BindingMode::Disable {
            None
        } else {
            self.end_point.take()
        };
        let (mechanism, binding) = match end_point {
            Some(hash) if offers_binding => (
                SCRAM_SHA_256_PLUS,
                ChannelBinding::tls_server_end_point(hash),
            ),
            _ if address.channel_binding == BindingMode::Require => {
                return Err(io::Error::other("it does not offer channel binding"));
            }
            Some(_) => (SCRAM_SHA_256, ChannelBinding::unrequested()),
            None => (SCRAM_SHA_256, ChannelBinding::unsupported()),
        };

        match method {
            authentication::OK => {}
            authentication::PLAIN_PASSWORD => self.send_password(password()?).await?,
            authentication::MD5_PASSWORD => {
                let hash = md5_hash(
                    user.as_bytes(),
                    password()?,
                    Fields::new(&data).u32().to_be_bytes(),
                );
                self.send_password(hash.as_bytes()).await?;
            }
            authentication::SASL => {
                self.scram(mechanism, ScramSha256::new(password()?, binding))
                    .await?;
            }
            _ => {
                return Err(io::Error::other(
                    "it asks for something other than a password",
                ));
            }
        }
        self.greeting.extend(wire::message(
            from_server::AUTHENTICATION,
            &authentication::OK.to_be_bytes(),
        ));
        Ok(())
    }

    async fn send_password(&mut self, password: &[u8]) -> io::Result<()> {
        self.connection
            .send(&wire::password_message(password))
            .await?;
        self.expect(authentication::OK).await.map(drop)
    }

    async fn scram(&mut self, mechanism: &str, mut scram: ScramSha256) -> io::Result<()> {
        let length = u32::try_from(scram.message().len()).map_err(io::Error::other)?;
        let first = [
            mechanism.as_bytes(),
            b"\0",
            &length.to_be_bytes(),
            scram.message(),
        ]
        .concat();
        self.connection
            .send(&wire::message(from_client::PASSWORD, &first))
            .await?;
        scram.update(&self.expect(authentication::SASL_CONTINUE).await?)?;
        self.connection
            .send(&wire::message(from_client::PASSWORD, scram.message()))
            .await?;
        scram.finish(&self.expect(authentication::SASL_FINAL).await?)?;
        self.expect(authentication::OK).await.map(drop)
    }

    async fn expect(&mut self, wanted: u32) -> io::Result<Vec<u8>> {
        match self.next_request().await? {
            (code, data) if code == wanted => Ok(data),
            _ => Err(wire::protocol_error("an unexpected step of the login")),
        }
    }

    /// Returns the code and the data of the server's next message about the login.
    async fn next_request(&mut self) -> io::Result<(u32, Vec<u8>)> {
        loop {
            let OwnedMessage { kind, body } = self.connection.reader.next_message().await?;
            let mut fields = Fields::new(&body);
            match kind {
                from_server::AUTHENTICATION => return Ok((fields.u32(), fields.rest().to_vec())),
                from_server::ERROR => return Err(io::Error::other(wire::error_field(&body, b'M'))),
                from_server::PROTOCOL_VERSION => self.greeting = wire::message(kind, &body),
                _ => {}
            }
        }
    }
}
