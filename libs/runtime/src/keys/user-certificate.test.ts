/** Checks user certificates against the RFC 5280 profile. */
import { X509Certificate } from "node:crypto";
import { expect, test } from "vitest";
import { makeUserCertificate } from "./user-certificate.ts";

/** The object identifier 2.5.29.17 in DER. */
const SUBJECT_ALT_NAME = Buffer.from("0603551d11", "hex");

async function issued(name: string): Promise<X509Certificate> {
  return new X509Certificate((await makeUserCertificate(name)).certificate);
}

test("4.2.1.6: subjectAltName is absent, as it must not be empty", async () => {
  expect((await issued("alice")).raw.includes(SUBJECT_ALT_NAME)).toBe(false);
});

test("4.1.2.5: times are whole seconds, as UTCTime until 2049 and GeneralizedTime after", async () => {
  const der = (await issued("alice")).raw.toString("latin1");
  const [utcTime, generalizedTime] = ["\x17\x0d", "\x18\x0f"];
  expect(der).toMatch(new RegExp(`${utcTime}\\d{12}Z${generalizedTime}\\d{14}Z`));
});

test("4.1.2.2: the serial number is positive and has at most 20 octets", async () => {
  expect((await issued("alice")).serialNumber).toMatch(/^(?!0+$)[0-9A-F]{1,38}$/);
});

test("appendix A.1: a common name has at most 64 characters", async () => {
  const { subject, issuer } = await issued("a".repeat(70));
  expect([subject, issuer].map((name) => name.replace("CN=", "").length)).toEqual([64, 64]);
});
