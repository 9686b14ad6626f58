export * from "./basics";
export * from "./Chart";
export * from "./command";
export * from "./Dialog";
export * from "./files";
export * from "./format";
export * from "./ResourceTable";
export * from "./Table";
