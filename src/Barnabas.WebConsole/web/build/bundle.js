// node bundle.js FOLDER: writes the files that Web.targets embeds, compressed.
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { licenses } from "./licenses.js";

const root = fileURLToPath(new URL("..", import.meta.url));
const folder = process.argv[2];

const { outputFiles } = await build({
  absWorkingDir: root,
  entryPoints: { app: "src/main.tsx" },
  outdir: folder,
  bundle: true,
  minify: true,
  format: "esm",
  target: ["chrome123", "firefox124", "safari17.5"],
  legalComments: "none",
  banner: { js: "/*! The licences of the libraries in this file are in licenses.txt. */" },
  write: false,
  logLevel: "warning",
}).catch(() => process.exit(1)); // esbuild has printed the errors.

const files = [
  ...outputFiles.map((file) => [basename(file.path), file.contents]),
  ...["index.html", "icon.svg"].map((name) => [name, readFileSync(join(root, "src", name))]),
  ["licenses.txt", licenses()],
];

mkdirSync(folder, { recursive: true });
for (const [name, contents] of files) {
  // Renamed into place: the compiler of another build may be reading the file.
  const path = join(folder, `${name}.gz`);
  writeFileSync(`${path}.new`, gzipSync(contents, { level: 9 }));
  renameSync(`${path}.new`, path);
}
