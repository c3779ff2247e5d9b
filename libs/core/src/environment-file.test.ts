import { expect, test } from "vitest";
import { parseEnvironment } from "./environment-file.ts";

test("parses comments, quotes, `export`, CRLF and a byte order mark", () => {
  const text = `\uFEFF# for all agents\r
https_proxy=http://proxy:3128\r
  export LANG="de_DE.UTF-8"
EMPTY=
JAVA_OPTS='-Xmx64m -Dx=1'
no setting
`;
  expect(parseEnvironment(text)).toEqual({
    https_proxy: "http://proxy:3128",
    LANG: "de_DE.UTF-8",
    EMPTY: "",
    JAVA_OPTS: "-Xmx64m -Dx=1",
  });
});
