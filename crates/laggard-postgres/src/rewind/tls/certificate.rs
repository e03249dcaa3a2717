//! What one certificate says about itself, read by the rules of OpenSSL's `verify -purpose sslserver`.

use tokio_rustls::rustls::pki_types::{CertificateDer, SubjectPublicKeyInfoDer, UnixTime};
use x509_parser::{
    certificate::X509Certificate,
    extensions::{GeneralName, ParsedExtension, X509Extension},
    prelude::FromDer as _,
    time::ASN1Time,
    x509::X509Version,
};

/// A certificate of any version. webpki reads only version 3.
pub(super) struct Certificate<'a> {
    pub(super) der: &'a CertificateDer<'a>,
    fields: X509Certificate<'a>,
}

impl<'a> Certificate<'a> {
    pub(super) fn parse(der: &'a CertificateDer<'a>) -> Option<Self> {
        let (_, fields) = X509Certificate::from_der(der).ok()?;
        Some(Self { der, fields })
    }

    pub(super) fn public_key(&self) -> SubjectPublicKeyInfoDer<'a> {
        self.fields.tbs_certificate.subject_pki.raw.into()
    }

    pub(super) fn signed_part_and_signature(&self) -> (&[u8], &[u8]) {
        (
            self.fields.tbs_certificate.as_ref(),
            &self.fields.signature_value.data,
        )
    }

    pub(super) fn has_version_1(&self) -> bool {
        self.fields.version() == X509Version::V1
    }

    pub(super) fn common_name(&self) -> Option<&str> {
        let name = self.fields.subject().iter_common_name().next()?;
        name.as_str().ok()
    }

    pub(super) fn has_alternative_names(&self) -> bool {
        !self.has_version_1() && !matches!(self.fields.subject_alternative_name(), Ok(None))
    }

    pub(super) fn has_dns_name(&self) -> bool {
        let Ok(Some(names)) = self.fields.subject_alternative_name() else {
            return false;
        };
        let mut names = names.value.general_names.iter();
        self.has_alternative_names() && names.any(|name| matches!(name, GeneralName::DNSName(_)))
    }

    pub(super) fn has_subject_of(&self, other: &Certificate<'_>) -> bool {
        self.fields.subject().as_raw() == other.fields.subject().as_raw()
    }

    pub(super) fn names_as_issuer(&self, issuer: &Certificate<'_>) -> bool {
        self.fields.issuer().as_raw() == issuer.fields.subject().as_raw()
    }

    /// Returns true if it names its own subject and its own key as its issuer. Only such a
    /// certificate ends a chain in libpq.
    pub(super) fn is_root(&self) -> bool {
        let mut own_key = None;
        let mut issuers_key = None;
        for extension in self.extensions() {
            match extension {
                ParsedExtension::SubjectKeyIdentifier(key) => own_key = Some(key),
                ParsedExtension::AuthorityKeyIdentifier(issuer) => {
                    issuers_key = issuer.key_identifier.as_ref();
                }
                _ => {}
            }
        }
        let mut keys = own_key.zip(issuers_key).into_iter();
        self.names_as_issuer(self) && keys.all(|(own, issuers)| own == issuers)
    }

    /// Returns true if a server may present it.
    pub(super) fn may_serve(&self, now: UnixTime) -> bool {
        self.is_valid_for_servers(now)
            && self.extensions().all(|extension| match extension {
                ParsedExtension::KeyUsage(usage) => {
                    usage.digital_signature() || usage.key_encipherment() || usage.key_agreement()
                }
                ParsedExtension::NSCertType(kind) => kind.ssl_server(),
                _ => true,
            })
    }

    /// Returns true if it may stand above a server's certificate. Version 1 cannot mark an
    /// authority, so there a root counts as one.
    pub(super) fn may_sign(&self, now: UnixTime) -> bool {
        (self.fields.is_ca() || self.has_version_1() && self.is_root())
            && self.is_valid_for_servers(now)
            && self.extensions().all(|extension| match extension {
                ParsedExtension::KeyUsage(usage) => usage.key_cert_sign(),
                _ => true,
            })
    }

    pub(super) fn limits_names(&self) -> bool {
        !matches!(self.fields.name_constraints(), Ok(None))
    }

    /// Returns true if `count` authorities may stand between it and a server's certificate.
    pub(super) fn allows_intermediates(&self, count: usize) -> bool {
        self.extensions().all(|extension| match extension {
            ParsedExtension::BasicConstraints(limits) => limits
                .path_len_constraint
                .is_none_or(|most| count <= most as usize),
            _ => true,
        })
    }

    /// Checks what must hold for every certificate of a chain, which are its dates and its purpose.
    /// A critical extension that nothing here checks makes it invalid.
    fn is_valid_for_servers(&self, now: UnixTime) -> bool {
        let now = ASN1Time::from_timestamp(now.as_secs().cast_signed());
        let mut extensions = self.fields.iter_extensions();
        now.is_ok_and(|now| self.fields.validity().is_valid_at(now))
            && extensions.all(|extension| match extension.parsed_extension() {
                ParsedExtension::ExtendedKeyUsage(usage) => usage.server_auth,
                ParsedExtension::BasicConstraints(_)
                | ParsedExtension::CertificatePolicies(_)
                | ParsedExtension::KeyUsage(_)
                | ParsedExtension::NameConstraints(_)
                | ParsedExtension::SubjectAlternativeName(_) => true,
                ParsedExtension::ParseError { .. } => false,
                _ => !extension.critical,
            })
    }

    fn extensions(&self) -> impl Iterator<Item = &ParsedExtension<'a>> {
        let extensions = self.fields.extensions().iter();
        extensions.map(X509Extension::parsed_extension)
    }
}
