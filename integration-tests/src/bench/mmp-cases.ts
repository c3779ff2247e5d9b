/** The cases of `npm run bench -- mmp`. */

/** The options of mkfs.ext4. Linux waits no less for an interval below 2 s. */
export const FORMATS: Readonly<Record<string, readonly string[]>> = {
  "no mmp": [],
  "mmp, 5 s (default)": ["-O", "mmp"],
  "mmp, 2 s": ["-O", "mmp", "-E", "mmp_update_interval=2"],
  "mmp, 1 s": ["-O", "mmp", "-E", "mmp_update_interval=1"],
};

/** With `auto`, the agent does not check ext4. */
export const RUN_FSCK = ["auto", "force"] as const;

/** The state of the node that has mounted the disk first. */
export const SITUATIONS = ["has unmounted", "has died", "still runs"] as const;

export interface Case {
  readonly format: string;
  readonly runFsck: (typeof RUN_FSCK)[number];
  readonly situation: (typeof SITUATIONS)[number];
}

export interface Trial extends Case {
  readonly startMs: number;
  readonly isMounted: boolean;
}
