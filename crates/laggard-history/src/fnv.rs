//! FNV-1a with 32 bits, a width that the crate `fnv` does not offer.

/// Returns the 32-bit FNV-1a hash of `bytes`. It is the same on every machine, so it may be stored
/// in files.
pub fn fnv1a_32(bytes: &[u8]) -> u32 {
    const OFFSET_BASIS: u32 = 0x811c_9dc5;
    const PRIME: u32 = 0x0100_0193;
    bytes.iter().fold(OFFSET_BASIS, |hash, &byte| {
        (hash ^ u32::from(byte)).wrapping_mul(PRIME)
    })
}
