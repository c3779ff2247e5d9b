/** Converts crm_mon's text output to an HTML page with the same sections and lines. Pure. */

export interface PageOptions {
  readonly title: string;
  readonly stylesheet: string | null;
  /** The browser's refresh interval in seconds, or null for no refresh. */
  readonly reload: number | null;
}

const STYLE = [
  ".warning, .rsc-failed, .offline { color: red; font-weight: bold }",
  ".rsc-managed, .standby, .maint { color: blue }",
  ".rsc-ok, .online { color: green }",
].join("\n");

export function htmlPage(text: string, { title, stylesheet, reload }: PageOptions): string {
  const sheet =
    stylesheet === null ? "" : `<link rel="stylesheet" href="${escapeHtml(stylesheet)}">\n`;
  const again = reload === null ? "" : `<meta http-equiv="refresh" content="${reload}">\n`;
  return [
    '<!DOCTYPE html>\n<html lang="en">\n<head>',
    `<title>${escapeHtml(title)}</title>`,
    `<meta charset="utf-8">\n${again}${sheet}<style>${STYLE}</style>\n</head>\n<body>`,
    ...bodyLines(text.trimEnd().split("\n")),
    "</body>\n</html>\n",
  ].join("\n");
}

/** Converts titles to headings, and bullets to lists nested by indentation. */
function bodyLines(lines: readonly string[]): string[] {
  const result: string[] = [];
  let depth = 0;
  const goTo = (wanted: number): void => {
    while (depth > wanted) {
      result.push("</li></ul>");
      depth -= 1;
    }
    if (wanted > 0 && depth === wanted) result.push("</li>");
    while (depth < wanted) {
      result.push("<ul>");
      depth += 1;
    }
  };
  for (const line of lines) {
    const item = /^( +)\* (.*)$/.exec(line);
    if (item !== null) {
      goTo((item[1] ?? "").length / 2);
      result.push(`<li><span class="${classOf(line)}">${escapeHtml(item[2] ?? "")}</span>`);
      continue;
    }
    goTo(0);
    if (line.trim() === "") continue;
    const tag = line.startsWith(" ") ? ['<p class="warning">', "</p>"] : ["<h2>", "</h2>"];
    result.push(`${tag[0]}${escapeHtml(line.trim().replace(/:$/, ""))}${tag[1]}`);
  }
  goTo(0);
  return result;
}

function classOf(line: string): string {
  if (/FAILED|UNCLEAN|BLOCKED|NONE|WITHOUT/.test(line)) return "rsc-failed";
  if (/OFFLINE/.test(line)) return "offline";
  if (/unmanaged|maintenance/.test(line)) return "rsc-managed";
  if (/standby/.test(line)) return "standby";
  return /Online|Started|Promoted/.test(line) ? "rsc-ok" : "plain";
}

export function escapeHtml(text: string): string {
  return text
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;");
}
