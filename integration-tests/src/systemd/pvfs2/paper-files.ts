/** The files of a site that followed the 2007 paper, for the machines of guide-site.ts. */
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { DOCUMENT } from "../../testbed/find-legacy-cib-test-files.ts";
import { TEST_ADDRESS } from "../machines/network.ts";

/** The paper's own CIB, which is not part of this project. */
export const PAPER_CIB: string = join(dirname(DOCUMENT), "cib-2007.xml");

const SERVERS = [1, 2, 3, 4];
const RANGE_SIZE = 500_000_000;

/** The lines for /etc/hosts. */
export const SERVER_NAMES: string = SERVERS.map((at) => `10.77.0.10${at} virtualnode${at}\n`).join(
  "",
);

/** Returns the texts by their paths. */
export function siteFiles(): Readonly<Record<string, string>> {
  const outlets = [...SERVERS, 5].map((at) => `node node${at} pdu ${at}\n`).join("");
  return {
    "/root/cib.xml": siteCib(),
    "/etc/pvfs2/pvfs2-fs.conf": fileSystemConf(),
    "/etc/pvfs2/power.conf": `device pdu apc-pdu-snmp ip=${TEST_ADDRESS} community=private\n${outlets}`,
  };
}

/** Changes only the addresses, the devices and the mount points. */
function siteCib(): string {
  const numberOf = (letter: string): number => "abcd".indexOf(letter) + 1;
  return readFileSync(PAPER_CIB, "utf8")
    .replaceAll("192.168.0.", "10.77.0.10")
    .replaceAll(/\/dev\/foo(\w)1/g, (_, letter: string) => `/dev/mapper/lun${numberOf(letter)}`)
    .replaceAll(/\/san_mount(\w)1/g, (_, letter: string) => `/san/${numberOf(letter)}`);
}

/** Has the paper's settings, in the syntax of OrangeFS. */
function fileSystemConf(): string {
  const each = (line: (at: number, alias: string) => string): string =>
    SERVERS.map((at) => line(at, `virtualnode${at}_tcp3334`)).join("\n");
  const ranges = (skipped: number): string =>
    each((at, alias) => {
      const first = 4 + (skipped + at - 1) * RANGE_SIZE;
      return `Range ${alias} ${first}-${first + RANGE_SIZE - 1}`;
    });
  const options = (at: number, alias: string): string => `<ServerOptions>
Server ${alias}
DataStorageSpace /san/${at}/data
MetadataStorageSpace /san/${at}/meta
LogFile /var/log/pvfs2-server-${alias}.log
</ServerOptions>`;
  return `<Defaults>
UnexpectedRequests 50
EventLogging none
BMIModules bmi_tcp
FlowModules flowproto_multiqueue
PerfUpdateInterval 1000
ServerJobBMITimeoutSecs 30
ServerJobFlowTimeoutSecs 30
ClientJobBMITimeoutSecs 30
ClientJobFlowTimeoutSecs 30
ClientRetryLimit 5
ClientRetryDelayMilliSecs 33000
TCPBindSpecific yes
</Defaults>
<Aliases>
${each((at, alias) => `Alias ${alias} tcp://virtualnode${at}:3334`)}
</Aliases>
${each(options)}
<Filesystem>
Name pvfs2-fs
ID 2007
RootHandle 1048576
<MetaHandleRanges>
${ranges(0)}
</MetaHandleRanges>
<DataHandleRanges>
${ranges(SERVERS.length)}
</DataHandleRanges>
<StorageHints>
TroveSyncMeta yes
TroveSyncData yes
CoalescingHighWatermark 1
CoalescingLowWatermark 1
</StorageHints>
</Filesystem>
`;
}
