// What the bundler makes of files that are not TypeScript; see scripts/building/build-console.
declare module "*.svg" {
  const base64: string;
  export default base64;
}
declare module "*.yaml" {
  const text: string;
  export default text;
}

// React's types need this package, which Debian does not have.
declare module "csstype" {
  export interface Properties<Length> {
    [property: string]: Length | undefined;
  }
}
