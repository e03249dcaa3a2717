//! TLS to the user's server, with the checks that libpq makes for each `sslmode`.

mod certificates;

use std::{io, sync::Arc};

use ring::digest::{SHA256, SHA384, SHA512, digest};
use tokio_rustls::rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme,
    client::{
        danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier},
        verify_server_cert_signed_by_trust_anchor, verify_server_name,
    },
    crypto::{self, WebPkiSupportedAlgorithms, verify_tls13_signature_with_raw_key},
    pki_types::{
        CertificateDer, ServerName, SubjectPublicKeyInfoDer, UnixTime, alg_id, pem::PemObject as _,
    },
    server::ParsedCertificate,
};

use webpki::RawPublicKeyEntity;

use super::address::{Address, SslMode};

pub(super) fn client_config(address: &Address) -> io::Result<Arc<ClientConfig>> {
    #[expect(
        deprecated,
        reason = "it lacks post-quantum key exchange, but AWS-LC would slow every build"
    )]
    let provider = crypto::ring::default_provider();
    let verifier = Verifier {
        mode: address.ssl_mode,
        roots: roots(address)?,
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

fn roots(address: &Address) -> io::Result<Vec<CertificateDer<'static>>> {
    Ok(match &address.root_certificates {
        _ if address.ssl_mode < SslMode::VerifyCa => Vec::new(),
        Some(file) => CertificateDer::pem_file_iter(file)
            .and_then(Iterator::collect)
            .map_err(|error| {
                io::Error::other(format!(
                    "cannot read sslrootcert {}: {error}",
                    file.display()
                ))
            })?,
        None => rustls_native_certs::load_native_certs().certs,
    })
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

/// Returns the key of a certificate of any version. rustls itself reads only version 3.
fn public_key<'a>(der: &'a CertificateDer<'_>) -> Result<SubjectPublicKeyInfoDer<'a>, Error> {
    Ok(certificates::parse(der)?
        .tbs_certificate
        .subject_pki
        .raw
        .into())
}

#[derive(Debug)]
struct Verifier {
    mode: SslMode,
    roots: Vec<CertificateDer<'static>>,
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
        if self.mode < SslMode::VerifyCa {
            return Ok(ServerCertVerified::assertion());
        }
        let leaf = certificates::parse(certificate)?;
        let has_version_1 = certificates::has_version_1(&leaf);
        if has_version_1 || self.roots.contains(certificate) {
            certificates::verify_chain(certificate, intermediates, &self.roots, now)?;
        } else {
            let mut roots = RootCertStore::empty();
            roots.add_parsable_certificates(self.roots.iter().cloned());
            verify_server_cert_signed_by_trust_anchor(
                &ParsedCertificate::try_from(certificate)?,
                &roots,
                intermediates,
                now,
                self.algorithms.all,
            )?;
        }
        if self.mode == SslMode::VerifyFull && !certificates::has_common_name(&leaf, name) {
            if has_version_1 {
                return Err(CertificateError::NotValidForName.into());
            }
            verify_server_name(&ParsedCertificate::try_from(certificate)?, name)?;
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
        let key = RawPublicKeyEntity::try_from(&key).map_err(|_| CertificateError::BadEncoding)?;
        // In TLS 1.2, a scheme does not fix the curve, so it may stand for several algorithms.
        let schemes = self.algorithms.mapping.iter();
        let is_valid = schemes
            .filter(|(scheme, _)| *scheme == signature.scheme)
            .flat_map(|(_, algorithms)| *algorithms)
            .any(|algorithm| {
                key.verify_signature(*algorithm, message, signature.signature())
                    .is_ok()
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
