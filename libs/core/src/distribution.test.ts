import { expect, test } from "vitest";
import { familyOf, installCommand, installHint } from "./distribution.ts";

test.each([
  ["debian", "ID=debian\n"],
  ["debian", "ID=ubuntu\nID_LIKE=debian\n"],
  ["rhel", 'ID="rhel"\nID_LIKE="fedora"\nVERSION_ID="8.10"\n'],
  ["rhel", 'VERSION_ID="9.4"\r\nID="rocky"\r\nID_LIKE="rhel centos fedora"\r\n'],
  ["suse", 'ID="sles"\n'],
  ["suse", "ID='opensuse-leap'\nID_LIKE='suse opensuse'"],
  ["debian", "ID=arch\n#ID_LIKE=rhel\nVARIANT_ID=suse\n"],
  ["debian", ""],
])("the family is %s for %j", (family, osRelease) => expect(familyOf(osRelease)).toBe(family));

test("each family gets its own package manager and package names", () => {
  expect(installCommand("debian", "procps", "psmisc")).toBe("apt install procps psmisc");
  expect(installCommand("rhel", "procps", "psmisc")).toBe("dnf install procps-ng psmisc");
  expect(installHint("suse", "nfs-common")).toBe("on SUSE: zypper install nfs-client");
});
