//! TLS to the user's server, with the checks that libpq makes for each `sslmode`.

mod certificate;
mod trust;

use std::{env, io, path::Path, sync::Arc};

use ring::digest::{SHA256, SHA384, SHA512, digest};
use tokio_rustls::rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, Error, OtherError, SignatureScheme,
    client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier},
    crypto::{self, WebPkiSupportedAlgorithms, verify_tls13_signature_with_raw_key},
    pki_types::{
        CertificateDer, ServerName, SubjectPublicKeyInfoDer, UnixTime, alg_id, pem::PemObject as _,
    },
};

use self::certificate::Certificate;
pub(super) use self::trust::Distrust;
use super::address::{Address, Roots, SslMode};

pub(super) fn client_config(address: &Address) -> io::Result<Arc<ClientConfig>> {
    #[expect(
        deprecated,
        reason = "it lacks post-quantum key exchange, but AWS-LC would slow every build"
    )]
    let provider = crypto::ring::default_provider();
    let verifier = Verifier {
        checks_name: address.ssl_mode == SslMode::VerifyFull,
        trusted: trusted_certificates(address)?,
        algorithms: provider.signature_verification_algorithms,
    };
    let config = ClientConfig::builder_with_provider(Arc::new(provider))
        .with_safe_default_protocol_versions()
        .map_err(io::Error::other)?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(verifier))
        .with_no_client_auth();
    Ok(Arc::new(config))
}

/// Returns the certificates of `sslrootcert`, or `None` if any server is accepted. As in libpq, a
/// file that exists is used in every mode.
fn trusted_certificates(address: &Address) -> io::Result<Option<Vec<CertificateDer<'static>>>> {
    let own_file = |name: &str| {
        let file = env::home_dir()?.join(".postgresql").join(name);
        file.exists().then_some(file)
    };
    let file = match &address.roots {
        _ if address.ssl_mode == SslMode::Disable => return Ok(None),
        Roots::System => return Ok(Some(rustls_native_certs::load_native_certs().certs)),
        Roots::File(file) => Some(file.clone()),
        Roots::Default => own_file("root.crt"),
    };
    match file {
        Some(_) if own_file("root.crl").is_some() => Err(io::Error::other(
            "laggard cannot check the revoked certificates in ~/.postgresql/root.crl",
        )),
        Some(file) => read_certificates(&file).map(Some),
        None if address.ssl_mode >= SslMode::VerifyCa => Err(io::Error::other(
            "there is no ~/.postgresql/root.crt to verify it with, so name a file in sslrootcert, \
             or write sslrootcert=system",
        )),
        None => Ok(None),
    }
}

fn read_certificates(file: &Path) -> io::Result<Vec<CertificateDer<'static>>> {
    let problem = match CertificateDer::pem_file_iter(file).and_then(Iterator::collect) {
        Ok(certificates) if !Vec::is_empty(&certificates) => return Ok(certificates),
        Ok(_) => "it has no certificate in PEM".to_owned(),
        Err(error) => error.to_string(),
    };
    Err(io::Error::other(format!(
        "cannot read sslrootcert {}: {problem}",
        file.display()
    )))
}

/// Returns the reason if a handshake has failed because the server's certificate is not trusted.
pub(super) fn distrust_in(error: &io::Error) -> Option<&Distrust> {
    match error.get_ref()?.downcast_ref()? {
        Error::InvalidCertificate(CertificateError::Other(OtherError(reason))) => {
            reason.downcast_ref()
        }
        _ => None,
    }
}

/// Returns the data of the channel binding `tls-server-end-point`, which is a hash of the
/// certificate by the function of its own signature (RFC 5929, section 4.1).
pub(super) fn end_point_hash(certificate: &[u8]) -> Option<Vec<u8>> {
    let functions = [
        (alg_id::RSA_PKCS1_SHA256, &SHA256),
        (alg_id::RSA_PKCS1_SHA384, &SHA384),
        (alg_id::RSA_PKCS1_SHA512, &SHA512),
        (alg_id::ECDSA_SHA256, &SHA256),
        (alg_id::ECDSA_SHA384, &SHA384),
        (alg_id::ECDSA_SHA512, &SHA512),
    ];
    // The signature's algorithm is the first one that a certificate names.
    let (_, function) = (0..certificate.len()).find_map(|start| {
        functions
            .iter()
            .find(|(id, _)| certificate[start..].starts_with(id))
    })?;
    Some(digest(function, certificate).as_ref().to_vec())
}

fn public_key<'a>(der: &'a CertificateDer<'a>) -> Result<SubjectPublicKeyInfoDer<'a>, Error> {
    let certificate = Certificate::parse(der).ok_or(CertificateError::BadEncoding)?;
    Ok(certificate.public_key())
}

impl From<Distrust> for Error {
    fn from(reason: Distrust) -> Self {
        CertificateError::Other(OtherError(Arc::new(reason))).into()
    }
}

#[derive(Debug)]
struct Verifier {
    checks_name: bool,
    /// It is `None` if any certificate is accepted.
    trusted: Option<Vec<CertificateDer<'static>>>,
    algorithms: WebPkiSupportedAlgorithms,
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let leaf = Certificate::parse(certificate).ok_or(Distrust::Unreadable)?;
        if let Some(trusted) = &self.trusted {
            trust::verify_issuer(&leaf, intermediates, trusted, now, self.algorithms.all)?;
        }
        if self.checks_name {
            trust::verify_name(&leaf, name)?;
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let key = public_key(certificate)?;
        // In TLS 1.2, a scheme does not fix the curve, so it may stand for several algorithms.
        let is_valid = self.algorithms.mapping.iter().any(|(scheme, algorithms)| {
            *scheme == signature.scheme
                && trust::is_signature(&key, message, signature.signature(), algorithms)
        });
        if is_valid {
            Ok(HandshakeSignatureValid::assertion())
        } else {
            Err(CertificateError::BadSignature.into())
        }
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature_with_raw_key(
            message,
            &public_key(certificate)?,
            signature,
            &self.algorithms,
        )
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}
