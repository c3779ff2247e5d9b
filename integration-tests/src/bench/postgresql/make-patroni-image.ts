/** Builds the layer with Debian's Patroni and etcd. Runs in private namespaces. */
import { once } from "../../systemd/machines/build-image-once.ts";
import { makeLayer } from "../../systemd/machines/layer.ts";

const PACKAGES = "postgresql patroni python3-etcd etcd-server";
const SCRIPT = `apt-get -qq update
apt-get -qqy -o Dpkg::Use-Pty=0 --no-install-recommends install ${PACKAGES}
apt-get clean
systemctl disable --quiet postgresql patroni etcd`;

const { base, image } = JSON.parse(process.argv[2] ?? "") as { base: string; image: string };
await once(image, "a layer with Patroni and etcd", (place) => makeLayer(base, place, SCRIPT));
