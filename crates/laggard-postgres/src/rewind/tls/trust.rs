//! Decides whether a server's certificate is trusted. It must accept nothing that libpq refuses.
//!
//! webpki builds and checks the chain. It knows only the rules of the web, which differ from those
//! of libpq's OpenSSL in two ways:
//!
//! - It trusts any root as it is, and ignores some limits of a certificate. So it is only offered
//!   the authorities that OpenSSL would use.
//! - It cannot check what "Creating Certificates" in PostgreSQL's manual has people make. Those
//!   have version 1 or only a common name, and need one signature by a certificate of `sslrootcert`.

use std::{iter, ptr};

use thiserror::Error;
use tokio_rustls::rustls::pki_types::{
    CertificateDer, ServerName, SignatureVerificationAlgorithm, SubjectPublicKeyInfoDer, UnixTime,
};
use webpki::{EndEntityCert, KeyUsage, RawPublicKeyEntity, VerifiedPath, anchor_from_trusted_cert};

use super::certificate::Certificate;

pub(super) type Algorithms<'a> = &'a [&'static dyn SignatureVerificationAlgorithm];

/// The reason why a server's certificate is not trusted.
#[derive(Debug, Clone, Error)]
pub(in crate::rewind) enum Distrust {
    #[error("its certificate cannot be read")]
    Unreadable,
    /// libpq is sure to refuse such a certificate too.
    #[error("its certificate does not come from an authority in sslrootcert")]
    Stranger,
    #[error("its certificate has expired, is not valid yet, or is not meant for a server")]
    Unfit,
    #[error("its certificate has no valid chain to a root in sslrootcert ({0:?})")]
    Chain(webpki::Error),
    #[error(
        "its certificate has version 1 or only a common name, so a valid authority in sslrootcert \
         must have signed it directly. If an intermediate authority has signed it, put that one \
         into sslrootcert beside its root"
    )]
    NotSignedDirectly,
    #[error("its certificate is not valid for the host's name")]
    Name,
}

/// Checks that `leaf` comes from a root among `trusted`, the certificates of `sslrootcert`. The
/// server has sent the `others` with it.
pub(super) fn verify_issuer(
    leaf: &Certificate<'_>,
    others: &[CertificateDer<'_>],
    trusted: &[CertificateDer<'_>],
    now: UnixTime,
    algorithms: Algorithms<'_>,
) -> Result<(), Distrust> {
    let trusted: Vec<_> = trusted.iter().filter_map(Certificate::parse).collect();
    let mut others: Vec<_> = others.iter().filter_map(Certificate::parse).collect();
    let mut sent = iter::once(leaf).chain(&others);
    if !sent.any(|sent| trusted.iter().any(|known| sent.names_as_issuer(known))) {
        return Err(Distrust::Stranger);
    }
    if !leaf.may_serve(now) {
        return Err(Distrust::Unfit);
    }
    if leaf.is_root() && trusted.iter().any(|known| known.der == leaf.der) {
        return Ok(());
    }

    // OpenSSL takes an authority from the file, even if the server has sent a better copy.
    others.retain(|sent| !trusted.iter().any(|known| known.has_subject_of(sent)));
    // OpenSSL applies limits on names to the common name too, and webpki does not.
    let is_usable = |authority: &&Certificate<'_>| {
        authority.may_sign(now) && (leaf.has_dns_name() || !authority.limits_names())
    };
    let (roots, mut intermediates): (Vec<_>, Vec<_>) = trusted
        .iter()
        .filter(is_usable)
        .partition(|authority| authority.is_root());

    if !leaf.has_alternative_names() {
        let confirmed = intermediates.iter().filter(|intermediate| {
            let mut roots = roots.iter().filter(|root| root.allows_intermediates(1));
            roots.any(|root| has_signed(root, intermediate, algorithms))
        });
        let mut signers = roots.iter().chain(confirmed);
        if !signers.any(|signer| has_signed(signer, leaf, algorithms)) {
            return Err(Distrust::NotSignedDirectly);
        }
    }
    if leaf.has_version_1() {
        return Ok(());
    }
    intermediates.extend(others.iter().filter(is_usable));
    verify_chain(leaf, &intermediates, &roots, now, algorithms).map_err(Distrust::Chain)
}

fn verify_chain(
    leaf: &Certificate<'_>,
    intermediates: &[&Certificate<'_>],
    roots: &[&Certificate<'_>],
    now: UnixTime,
    algorithms: Algorithms<'_>,
) -> Result<(), webpki::Error> {
    let intermediates: Vec<_> = intermediates.iter().map(|one| one.der.clone()).collect();
    let (anchors, roots): (Vec<_>, Vec<&Certificate<'_>>) = roots
        .iter()
        .filter_map(|&root| Some((anchor_from_trusted_cert(root.der).ok()?, root)))
        .unzip();
    // An anchor of webpki does not keep its root's limit on the length of a chain.
    let check_length = |path: &VerifiedPath<'_>| {
        let count = path.intermediate_certificates().count();
        let mut pairs = anchors.iter().zip(&roots);
        pairs
            .any(|(anchor, root)| {
                ptr::eq(anchor, path.anchor()) && root.allows_intermediates(count)
            })
            .ok_or(webpki::Error::PathLenConstraintViolated)
    };
    EndEntityCert::try_from(leaf.der)?
        .verify_for_usage(
            algorithms,
            &anchors,
            &intermediates,
            now,
            KeyUsage::server_auth(),
            None,
            Some(&check_length),
        )
        .map(drop)
}

/// Checks that `leaf` is for `host`. Its common name counts only if it has no alternative names.
pub(super) fn verify_name(leaf: &Certificate<'_>, host: &ServerName<'_>) -> Result<(), Distrust> {
    let is_valid = if leaf.has_alternative_names() {
        EndEntityCert::try_from(leaf.der)
            .is_ok_and(|leaf| leaf.verify_is_valid_for_subject_name(host).is_ok())
    } else {
        leaf.common_name()
            .is_some_and(|name| name.eq_ignore_ascii_case(&host.to_str()))
    };
    is_valid.ok_or(Distrust::Name)
}

fn has_signed(
    issuer: &Certificate<'_>,
    subject: &Certificate<'_>,
    algorithms: Algorithms<'_>,
) -> bool {
    let (message, signature) = subject.signed_part_and_signature();
    subject.names_as_issuer(issuer)
        && is_signature(&issuer.public_key(), message, signature, algorithms)
}

/// Returns true if `key` has signed `message` with one of the `algorithms`.
pub(super) fn is_signature(
    key: &SubjectPublicKeyInfoDer<'_>,
    message: &[u8],
    signature: &[u8],
    algorithms: Algorithms<'_>,
) -> bool {
    RawPublicKeyEntity::try_from(key).is_ok_and(|key| {
        let mut algorithms = algorithms.iter();
        algorithms.any(|algorithm| key.verify_signature(*algorithm, message, signature).is_ok())
    })
}
