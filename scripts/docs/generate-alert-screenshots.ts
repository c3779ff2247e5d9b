/**
 * Generates the screenshots of failover alerts in the manual. The mail and the Slack message
 * come from the real notifier; only the client windows are mocked up. Run it by hand, with Chromium
 * on PATH: `node --conditions=@quorate/source scripts/docs/generate-alert-screenshots.ts [DIRECTORY]`.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { type ClusterEvent, EVENT_CATALOGUE } from "@quorate/core";
import { parseWebhookForm } from "@quorate/setup";
import { composeEmail } from "../../services/notifier/src/mail/email-message.ts";
import { fillForm } from "../../services/notifier/src/web/render-webhook-template.ts";
import { PROJECT } from "./project-files.ts";

const CLUSTER = "pvfs2-ha";
const AT_MS = Date.UTC(2027, 0, 4, 2, 30, 26, 492);
/** The widths in pixels of a phone screen, and of a Slack channel next to the sidebar. */
const WIDTH = { mail: 390, slack: 640 };

function eventOf(type: "node.lost" | "group.failover-completed", index: number): ClusterEvent {
  const { severity, example } = EVENT_CATALOGUE[type];
  const { message, data, node } = example;
  const resource = "resource" in example ? example.resource : null;
  const place = { index, ordinal: 1, founding: "mjf3k2a9", incident: "807.1" };
  return { ...place, type, severity, atMs: AT_MS, node, resource, message, data };
}

const LOST = { ...eventOf("node.lost", 807), atMs: AT_MS - 492 };
const RUNS_AGAIN = eventOf("group.failover-completed", 812);

function mailPage(event: ClusterEvent): string {
  const { subject, html } = composeEmail(event, { cluster: CLUSTER, from: "quorate@example.org" });
  return page(
    WIDTH.mail,
    `<div style="padding:14px 16px;border-bottom:1px solid #ddd">
      <div style="font-size:17px;font-weight:600;line-height:1.3">${escaped(subject)}</div>
      <div style="color:#666;font-size:13px;margin-top:6px">quorate@example.org · 02:30</div></div>
    <iframe srcdoc="${escaped(html)}" style="border:0;width:100%;display:block"
      onload="this.style.height = this.contentDocument.documentElement.scrollHeight + 'px'"></iframe>`,
  );
}

interface SlackMessage {
  readonly blocks: readonly {
    readonly text?: { readonly text: string };
    readonly elements?: readonly { readonly text: string }[];
  }[];
}

function slackPage(events: readonly ClusterEvent[]): string {
  const form = parseWebhookForm(
    readFileSync(join(PROJECT, "deploy/notify/forms/slack.json"), "utf8"),
  );
  const messages = events.map((event) => {
    const { blocks } = fillForm(form, event, {
      cluster: CLUSTER,
      token: null,
    }) as unknown as SlackMessage;
    const shown = blocks.map(({ text, elements = [] }) =>
      text === undefined
        ? `<div style="color:#616061;font-size:13px;margin:4px 0">${elements
            .map((element) => `<span style="margin-right:10px">${mrkdwn(element.text)}</span>`)
            .join("")}</div>`
        : `<div style="margin:2px 0 4px">${mrkdwn(text.text)}</div>`,
    );
    return `<div style="margin-bottom:10px">${shown.join("")}</div>`;
  });
  return page(
    WIDTH.slack,
    `<div style="padding:14px 18px 6px;display:flex;gap:10px;line-height:1.46;color:#1d1c1d">
      <div style="flex:0 0 36px;height:36px;border-radius:6px;background:#1f4e79;color:#fff;
        font-weight:700;display:grid;place-items:center">Q</div>
      <div><div><b>Quorate</b> <span style="background:#e8e8e8;color:#616061;font-size:10px;
        padding:1px 4px;border-radius:3px">APP</span>
        <span style="color:#616061;font-size:12px">02:30</span></div>${messages.join("")}</div></div>`,
  );
}

/**
 * Renders Slack's mrkdwn as HTML. Escapes such as `&amp;` are the same in both formats and need no
 * conversion.
 */
function mrkdwn(text: string): string {
  return text
    .replaceAll(/<!date\^[^|]*\|[^>]*>/g, "Today 02:30:26")
    .replaceAll(/\*([^*]+)\*/g, "<b>$1</b>");
}

function page(width: number, body: string): string {
  return `<!doctype html><meta charset="utf-8"><style>body { margin: 0; background: #fff;
    font: 15px "Noto Sans", "Noto Color Emoji", sans-serif }</style>
    <div id="all" style="width:${width}px">${body}</div>
    <script>onload = () => document.title = document.getElementById("all").offsetHeight</script>`;
}

function escaped(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll('"', "&quot;").replaceAll("<", "&lt;");
}

/** Takes a screenshot. Chromium runs twice: to measure the page's height, then to capture it. */
function picture(html: string, width: number, file: string): void {
  const directory = mkdtempSync(join(tmpdir(), "quorate-pictures-"));
  try {
    const source = join(directory, "page.html");
    writeFileSync(source, html);
    const chromium = (...more: readonly string[]): string =>
      execFileSync("chromium", [...quiet(directory), ...more, `file://${source}`], {
        encoding: "utf8",
        stdio: ["ignore", "pipe", "ignore"],
      });
    const height = /<title>(\d+)<\/title>/.exec(chromium("--dump-dom"))?.[1];
    if (height === undefined) throw new Error("Chromium did not report the height of the page");
    chromium(`--window-size=${width},${height}`, `--screenshot=${file}`);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Flags that disable prompts and background traffic. As root, Chromium needs `--no-sandbox`. */
function quiet(directory: string): readonly string[] {
  const flags = ["gpu", "quic", "background-networking", "component-update", "sync"];
  return [
    "--headless",
    ...flags.map((flag) => `--disable-${flag}`),
    "--no-first-run",
    "--hide-scrollbars",
    "--force-device-scale-factor=1.5",
    "--disable-lcd-text",
    `--user-data-dir=${join(directory, "profile")}`,
    ...(process.getuid?.() === 0 ? ["--no-sandbox"] : []),
  ];
}

const target = resolve(process.argv[2] ?? join(PROJECT, "docs", "images"));
picture(mailPage(RUNS_AGAIN), WIDTH.mail, join(target, "alert-mail.png"));
picture(slackPage([LOST, RUNS_AGAIN]), WIDTH.slack, join(target, "alert-slack.png"));
