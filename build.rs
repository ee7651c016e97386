//! Links the Node-API symbols when the binding is built.

fn main() {
    // Without this line, cargo compiles the core again after a change of any file, even a page.
    println!("cargo:rerun-if-changed=build.rs");

    #[cfg(feature = "binding")]
    napi_build::setup();
}
