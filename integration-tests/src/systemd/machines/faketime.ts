/** Debian's libfaketime, in a layer from which machines get a copy. */
import { makeLayer } from "./layer.ts";

/** Path in the layer of the library's thread-safe variant, whatever the architecture. */
export const FAKETIME_LIBRARY = "/usr/local/lib/libfaketime.so";

/** Makes a folder with a layer for `bare`. */
export function installFaketime(bare: string, place: string): void {
  makeLayer(
    bare,
    place,
    `apt-get -qq update
apt-get -qqy -o Dpkg::Use-Pty=0 --no-install-recommends install libfaketime
apt-get clean
cp /usr/lib/*/faketime/libfaketimeMT.so.1 ${FAKETIME_LIBRARY}`,
  );
}
