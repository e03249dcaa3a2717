//! Checks the certificates that PostgreSQL's manual has people make, in "Creating Certificates".
//!
//! libpq accepts them, but the rules of the web do not: they have version 1 or are their own
//! authority, and only their common name has the host.

use tokio_rustls::rustls::{
    CertificateError, Error,
    pki_types::{CertificateDer, ServerName, UnixTime},
};
use x509_parser::{
    certificate::X509Certificate, prelude::FromDer as _, time::ASN1Time, x509::X509Version,
};

/// The most authorities above a certificate.
const MAX_DEPTH: u32 = 6;

pub(super) fn parse<'a>(der: &'a CertificateDer<'_>) -> Result<X509Certificate<'a>, Error> {
    match X509Certificate::from_der(der) {
        Ok((_, certificate)) => Ok(certificate),
        Err(_) => Err(CertificateError::BadEncoding.into()),
    }
}

pub(super) fn has_version_1(certificate: &X509Certificate<'_>) -> bool {
    certificate.version() == X509Version::V1
}

/// Checks that a chain of valid signatures leads from `leaf` to one of `roots`.
pub(super) fn verify_chain(
    leaf: &CertificateDer<'_>,
    intermediates: &[CertificateDer<'_>],
    roots: &[CertificateDer<'_>],
    now: UnixTime,
) -> Result<(), Error> {
    let now = ASN1Time::from_timestamp(now.as_secs().cast_signed());
    let now = now.map_err(|_| Error::FailedToGetCurrentTime)?;
    let mut link = leaf;
    for depth in 0..=MAX_DEPTH {
        let certificate = parse(link)?;
        if !certificate.validity().is_valid_at(now) {
            return Err(CertificateError::Expired.into());
        }
        if roots.contains(link) {
            return Ok(());
        }
        let has_signed = |issuer: X509Certificate<'_>| {
            issuer.subject() == certificate.issuer()
                && may_sign(&issuer, depth)
                && certificate
                    .verify_signature(Some(issuer.public_key()))
                    .is_ok()
        };
        let mut issuers = roots.iter().chain(intermediates);
        let issuer = issuers.find(|issuer| parse(issuer).is_ok_and(has_signed));
        link = issuer.ok_or(CertificateError::UnknownIssuer)?;
    }
    Err(CertificateError::UnknownIssuer.into())
}

/// Returns true for an authority that may have `depth` others below it. One that is limited to some
/// names is refused, because nothing here checks those.
fn may_sign(issuer: &X509Certificate<'_>, depth: u32) -> bool {
    let (Ok(Some(basic)), Ok(usage), Ok(None)) = (
        issuer.basic_constraints(),
        issuer.key_usage(),
        issuer.name_constraints(),
    ) else {
        return false;
    };
    basic.value.ca
        && basic
            .value
            .path_len_constraint
            .is_none_or(|most| depth <= most)
        && usage.is_none_or(|usage| usage.value.key_cert_sign())
}

/// Returns true if `certificate` has no alternative names, and `host` is its common name.
pub(super) fn has_common_name(certificate: &X509Certificate<'_>, host: &ServerName<'_>) -> bool {
    let name = certificate.subject().iter_common_name().next();
    matches!(certificate.subject_alternative_name(), Ok(None))
        && name.is_some_and(|name| {
            name.as_str()
                .is_ok_and(|name| name.eq_ignore_ascii_case(&host.to_str()))
        })
}
