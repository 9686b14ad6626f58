// The bundler would take the package's build for browsers, which exports nothing.
declare module "marked/lib/marked.esm.js" {
  export * from "marked";
}
