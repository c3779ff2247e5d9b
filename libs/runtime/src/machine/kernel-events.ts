/**
 * Waits in the event loop for descriptors that Node.js does not support, such as pidfds and netlink
 * sockets. It needs no thread and no timer. Source: epoll(7), pidfd_open(2), rtnetlink(7).
 *
 * The descriptors are in an epoll set, which is itself readable when one of them is. Node.js only
 * polls streams, so a stream is opened on a socket, whose descriptor is then replaced with the
 * set's. When the set becomes readable, the stream's read fails with EINVAL. That error is the
 * wake-up, and a new stream waits for the next one.
 */
import { closeSync } from "node:fs";
import { Socket } from "node:net";
import { getSystemErrorName } from "node:util";
import { O_CLOEXEC } from "../process/spawn-without-leaks.ts";
import { type CFunction, type Libc, loadLibc } from "../service/libc.ts";

/** All descriptors are closed on exec. A method throws if the kernel refuses the call. */
export interface KernelEvents {
  /**
   * Calls `onChange` if the descriptor is readable now, and whenever it has new data. Returns a
   * function that ends this; call it before closing the descriptor.
   */
  follow(fd: number, onChange: () => void): () => void;
  /** Returns a descriptor that becomes readable when the process exits. Needs Linux 5.3. */
  openProcess(pid: number): number;
  /** Returns a non-blocking rtnetlink socket that receives the groups in the bit mask. */
  openRouteSocket(groups: number): number;
  close(): void;
}

const [AF_UNIX, AF_NETLINK] = [1, 16];
const [SOCK_STREAM, SOCK_RAW, SOCK_NONBLOCK] = [1, 3, 0o4000];
const NETLINK_ROUTE = 0;
/** The same on all architectures. The C library has a wrapper only since glibc 2.36. */
const SYS_PIDFD_OPEN = 434;
const [EPOLL_CTL_ADD, EPOLL_CTL_DEL] = [1, 2];
/** Edge-triggered, because /proc/self/mountinfo is always readable. */
const EPOLLIN_EPOLLET = 1 | (1 << 31);
/** `struct epoll_event` in 32-bit words. It is packed only on x86. */
const EVENT = ["x64", "ia32"].includes(process.arch) ? { words: 3, id: 1 } : { words: 4, id: 2 };
const EVENTS_PER_WAKE_MAX = 64;
/** How often the set is polled while this process has no descriptor left for a stream. */
const RETRY_MS = 1_000;

const PROTOTYPES = {
  bind: "int bind(int, void *, unsigned int)",
  dup3: "int dup3(int, int, int)",
  epoll_create1: "int epoll_create1(int)",
  epoll_ctl: "int epoll_ctl(int, int, int, void *)",
  epoll_wait: "int epoll_wait(int, void *, int, int)",
  socket: "int socket(int, int, int)",
  syscall: "long syscall(long, ...)",
};

/** @throws Error if koffi is not installed. */
export function openKernelEvents(): KernelEvents {
  return new EpollSet(loadLibc());
}

class EpollSet implements KernelEvents {
  readonly #libc: Libc;
  readonly #functions = new Map<string, CFunction>();
  readonly #set: number;
  /** Keyed by an id that, unlike a descriptor's number, is not reused. */
  readonly #listeners = new Map<number, () => void>();
  #lastId = 0;
  #stopWaiting = (): void => {};
  #isClosed = false;

  constructor(libc: Libc) {
    this.#libc = libc;
    this.#set = this.#call("epoll_create1", O_CLOEXEC);
    this.#wait();
  }

  follow(fd: number, onChange: () => void): () => void {
    const id = (this.#lastId += 1);
    const event = new Int32Array(EVENT.words);
    event[0] = EPOLLIN_EPOLLET;
    event[EVENT.id] = id;
    this.#call("epoll_ctl", this.#set, EPOLL_CTL_ADD, fd, event);
    this.#listeners.set(id, onChange);
    return () => {
      if (this.#listeners.delete(id)) this.#call("epoll_ctl", this.#set, EPOLL_CTL_DEL, fd, event);
    };
  }

  openProcess(pid: number): number {
    return this.#call("syscall", SYS_PIDFD_OPEN, "long", pid, "long", 0);
  }

  openRouteSocket(groups: number): number {
    const type = SOCK_RAW | SOCK_NONBLOCK | O_CLOEXEC;
    const fd = this.#call("socket", AF_NETLINK, type, NETLINK_ROUTE);
    const address = Int32Array.of(0, 0, groups);
    new Uint16Array(address.buffer)[0] = AF_NETLINK;
    try {
      this.#call("bind", fd, address, address.byteLength);
    } catch (error) {
      closeSync(fd);
      throw error;
    }
    return fd;
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#listeners.clear();
    this.#stopWaiting();
    closeSync(this.#set);
  }

  #wait(): void {
    let stream: Socket | null = null;
    try {
      const fd = this.#call("socket", AF_UNIX, SOCK_STREAM | O_CLOEXEC, 0);
      stream = new Socket({ fd, readable: true, writable: false });
      this.#call("dup3", this.#set, fd, O_CLOEXEC);
      stream.on("error", () => this.#wake()).unref();
      this.#stopWaiting = () => void stream?.destroy();
    } catch {
      stream?.destroy();
      const retry = setTimeout(() => this.#wake(), RETRY_MS).unref();
      this.#stopWaiting = () => clearTimeout(retry);
    }
  }

  #wake(): void {
    if (this.#isClosed) return;
    const events = new Int32Array(EVENT.words * EVENTS_PER_WAKE_MAX);
    const count = this.#call("epoll_wait", this.#set, events, EVENTS_PER_WAKE_MAX, 0);
    this.#wait();
    for (let at = 0; at < count; at += 1)
      this.#listeners.get(events[at * EVENT.words + EVENT.id] ?? 0)?.();
  }

  #call(name: keyof typeof PROTOTYPES, ...args: Parameters<CFunction>): number {
    const call = this.#functions.get(name) ?? this.#libc.func(PROTOTYPES[name]);
    this.#functions.set(name, call);
    const result = call(...args);
    if (result >= 0) return result;
    const code = getSystemErrorName(-this.#libc.errno());
    throw Object.assign(new Error(`${name}: ${code}`), { code });
  }
}
