// The types of old-release.mjs, for the scripts that are written in TypeScript.
export function selectReleases(versions: readonly string[]): { commit: string; version: string }[];
export function hasCommit(commit: string): boolean;
export function makeOldRelease(commit: string): string;
