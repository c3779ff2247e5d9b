/** Runs jobs in order. Where a job yields, the event loop gets a turn, and Raft with it. */
export class SlicedWork {
  #jobs: Iterator<void, void>[] = [];
  #next: NodeJS.Immediate | undefined;

  get isBusy(): boolean {
    return this.#jobs.length > 0;
  }

  /** Without earlier jobs, the first slice runs at once. */
  add(job: Iterator<void, void>): void {
    if (this.#jobs.push(job) === 1) this.#run();
  }

  clear(): void {
    clearImmediate(this.#next);
    this.#jobs = [];
  }

  #run(): void {
    if (this.#jobs[0]?.next().done === true) this.#jobs.shift();
    if (this.isBusy) this.#next = setImmediate(() => this.#run());
  }
}
