/**
 * Copies XML comments from a document to its modified version. Each comment stays in front of the
 * element that followed it. If that element was removed, the comment moves to the end of its
 * nearest ancestor that still exists. Pure.
 */

interface Comment {
  readonly text: string;
  /** The path, from the root, of the element that follows the comment. */
  readonly before: readonly string[] | null;
  readonly inside: readonly string[];
}

const TOKEN =
  /<!--[\s\S]*?-->|<!\[CDATA\[[\s\S]*?\]\]>|<\?[\s\S]*?\?>|<![^>]*>|<\/[^>]+>|<(?:"[^"]*"|'[^']*'|[^>"'])*>/g;

/**
 * Copies the XML comments of `before` into `after`. `after` must have one tag per line, like the
 * indented output of serializeXml.
 */
export function keepComments(before: string, after: string): string {
  if (!before.includes("<!--")) return after;
  const waiting = commentsOf(before);
  const lines = after.trimEnd().split("\n");
  const places = new Set(placesOf(lines));
  const result: string[] = [];
  const put = (indent: string, isHere: (comment: Comment) => boolean): void => {
    for (const comment of waiting.filter(isHere)) {
      result.push(indent + comment.text);
      waiting.splice(waiting.indexOf(comment), 1);
    }
  };
  const around: string[] = [];
  for (const line of lines) {
    const indent = /^ */.exec(line)![0];
    if (line.trimStart().startsWith("</")) {
      const place = around.join("/");
      put(`${indent}  `, (one) => homeOf(one, places) === place);
      around.pop();
    } else {
      const path = [...around, nameOf(line)].join("/");
      put(indent, (one) => one.before?.join("/") === path);
      if (!line.endsWith("/>")) around.push(nameOf(line));
    }
    result.push(line);
  }
  return `${[...result, ...waiting.map(({ text }) => text)].join("\n")}\n`;
}

/**
 * Returns the path of the comment's innermost ancestor that still exists. Returns null if the
 * element that followed the comment still exists, because the comment then stays before it.
 */
function homeOf({ before, inside }: Comment, places: ReadonlySet<string>): string | null {
  if (before !== null && places.has(before.join("/"))) return null;
  for (let depth = inside.length; depth > 0; depth -= 1) {
    const place = inside.slice(0, depth).join("/");
    if (places.has(`${place}/`)) return place;
  }
  return null;
}

/**
 * Lists the path of each element. A non-empty element gets a second entry, which is its path with a
 * trailing slash.
 */
function placesOf(lines: readonly string[]): string[] {
  const around: string[] = [];
  return lines.flatMap((line) => {
    if (line.trimStart().startsWith("</")) {
      around.pop();
      return [];
    }
    const path = [...around, nameOf(line)].join("/");
    if (line.endsWith("/>")) return [path];
    around.push(nameOf(line));
    return [path, `${path}/`];
  });
}

function commentsOf(text: string): Comment[] {
  const found: Comment[] = [];
  const open: string[] = [];
  let loose: string[] = [];
  const settle = (before: readonly string[] | null): void => {
    const inside = [...open];
    found.push(...loose.map((comment) => ({ text: comment, before, inside })));
    loose = [];
  };
  for (const [token] of text.matchAll(TOKEN)) {
    if (token.startsWith("<!--")) {
      loose.push(token);
    } else if (token.startsWith("</")) {
      settle(null);
      open.pop();
    } else if (!token.startsWith("<!") && !token.startsWith("<?")) {
      settle([...open, nameOf(token)]);
      if (!token.endsWith("/>")) open.push(nameOf(token));
    }
  }
  settle(null);
  return found;
}

/**
 * Returns the path segment for an XML tag: the element name and id (`nvpair#id`), or only the name
 * if the element has no id.
 */
function nameOf(tag: string): string {
  const name = /<([^\s/>]+)/.exec(tag)?.[1] ?? "";
  const id = /\sid\s*=\s*(?:"([^"]*)"|'([^']*)')/.exec(tag);
  return id === null ? name : `${name}#${id[1] ?? id[2] ?? ""}`;
}
