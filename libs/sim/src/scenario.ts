/** Runs one seed: starts a cluster, injects faults, heals them, and checks convergence. */
import { FEATURE_LEVEL, Prng } from "@quorate/core";
import type { RunKindName } from "@quorate/replica";
import { type Convergence, converge } from "./checks/converge.ts";
import { awaitIdleMode } from "./checks/idle-mode.ts";
import { SecretChecker } from "./checks/resource-secrets.ts";
import { Violation } from "./checks/violation.ts";
import { Administrator } from "./faults/administrator.ts";
import { breakOneConfig } from "./faults/bad-config.ts";
import { Clients } from "./faults/clients.ts";
import { ClusterStopOperator } from "./faults/cluster-stop-operator.ts";
import { disturb } from "./faults/pauses-stalls-and-outages.ts";
import { editOneList } from "./faults/edited-node-list.ts";
import { editFiles } from "./faults/file-editors.ts";
import type { Mutation } from "./faults/mutation.ts";
import { drawTolerance } from "./faults/operator.ts";
import { applyPatch } from "./faults/method-mutations.ts";
import { PROFILES, type Profile } from "./faults/profile.ts";
import { injectKernelCrashes } from "./faults/kernel-crashes.ts";
import { injectFaults } from "./faults/inject-faults.ts";
import { injectTwoNodeFailures } from "./faults/two-node-failures.ts";
import { injectTwoNodeRace, withLongFenceTimeout } from "./faults/two-node-races.ts";
import { injectRecovery } from "./faults/recovery.ts";
import { DatabaseOperator } from "./faults/database-operator.ts";
import { RollingOperator } from "./faults/rolling-operator.ts";
import { injectSbdFaults } from "./faults/sbd-faults.ts";
import { editSecrets, provideSecrets, withSecrets } from "./faults/secret-editors.ts";
import { injectSlowBmcs } from "./faults/slow-bmcs.ts";
import { UnhealedFault } from "./faults/unhealed-fault.ts";
import { WrongOutlets } from "./faults/wrong-outlets.ts";
import type { Standing } from "./matrix/judge.ts";
import type { FaultId } from "./matrix/table.ts";
import { drawNetworkSite, isNetworkSeed } from "./networks/draw-network-site.ts";
import { networkWorld, runNetworkSite } from "./networks/network-run.ts";
import { NetworkWorkload } from "./networks/network-workload.ts";
import { calmWorld, runCalmly } from "./sites/calm-run.ts";
import { drawCarelessSite, isCarelessSeed } from "./sites/draw-careless-site.ts";
import { drawLyingSite, withCrowd } from "./sites/draw-lying-site.ts";
import { drawGuestSite, isGuestSeed } from "./sites/draw-guest-site.ts";
import { drawDiskSite, isDiskSeed } from "./sites/draw-disk-site.ts";
import { drawPairedSite, isPairedSeed } from "./sites/draw-paired-site.ts";
import { drawRetrySite, isRetrySeed } from "./sites/draw-retry-site.ts";
import { drawCalmSite, drawSite } from "./sites/draw-site.ts";
import type { OutageCounts } from "./sites/judge/outage-judge.ts";
import type { RetryCounts } from "./sites/judge/retries/retry-judge.ts";
import { withSite } from "./sites/site-cib.ts";
import { SiteWorkload } from "./sites/site-workload.ts";
import { LOG_SCALE, type Site } from "./sites/site.ts";
import { World } from "./world.ts";
import { withUnfencing } from "./world/cluster-cib.ts";
import { FIXED_OPTIONS, drawOptions } from "./world/cluster-options.ts";
import { drawPlan } from "./world/fence-device-wiring.ts";
import type { FencingOptions } from "./world/fence-devices.ts";
import { ISOLATIONS, drawStorageFault } from "./world/isolation-kinds.ts";
import { PRODUCTION_TIMING, QUICK_TIMING } from "./world/timing.ts";
import { QUICK_WATCHDOG, type WatchdogModel, drawWatchdog } from "./world/watchdog-model.ts";
import {
  injectDaemonFaults,
  injectToleratedFaults,
  killGatheringExecutors,
} from "./faults/daemon-faults.ts";

export interface ScenarioResult {
  readonly seed: number;
  /** The kind of site stands for the profile in a run without random faults. */
  readonly profile: Profile | Site["kind"] | "networks";
  readonly site: Site | null;
  /** The first violation, or null if every invariant held and the cluster converged. */
  readonly violation: string | null;
  /** The time from the end of the faults until convergence. */
  readonly restMs: number;
  /** How the service stood before the lasting fault was repaired, if the run had one. */
  readonly standing: Standing | null;
  /** Null if the run has no site. */
  readonly outages: OutageCounts | null;
  /** Null unless the site is about retries. */
  readonly retries: RetryCounts | null;
  readonly virtualMs: number;
  readonly entries: number;
  /** The trace of the run, newest last. */
  readonly notes: readonly string[];
}

export interface ScenarioOptions {
  readonly seed: number;
  /** Draws other latencies for the same plan of random faults, to find a rare race again. */
  readonly timingSeed?: number;
  readonly mutation?: Mutation | null;
  /**
   * The site to run. `random` draws one, and leaves out the random faults in two runs of three;
   * `with-faults` never does. `pairs` draws servers in pairs, `disks` servers with disks,
   * `retries` causes that pass and `networks` a site of networks/, as `random` sometimes does. Runs
   * that expect a fixed outcome have no site. `lying` draws one whose scheduler lies. Default: none.
   */
  readonly site?:
    | Site
    | "random"
    | "with-faults"
    | "pairs"
    | "disks"
    | "guests"
    | "careless"
    | "retries"
    | "networks"
    | "lying"
    | null;
  /** The episode of a `careless` site. Default: drawn. */
  readonly episode?: string;
  /** The fault profile. If null, the profile is chosen at random from the seed. */
  readonly profile?: Profile | null;
  /** Whether nodes must be unfenced. Default: no. */
  readonly unfencing?: boolean;
  /** Fences by isolation, with a kind of device that the seed selects. Default: no. */
  readonly isolation?: boolean;
  /** Fence device settings. Omitted settings are chosen at random from the seed. */
  readonly fencing?: FencingOptions;
  /**
   * The initial `pause-tolerance`; 0 leaves the property unset. If null, the value is chosen at
   * random from the seed.
   */
  readonly pauseToleranceMs?: number | null;
  /**
   * Whether to run the background tasks and inject faults of single daemons. By default, this is
   * done in every run of the `daemons` profile, and in a third of the runs whose profile is chosen
   * at random.
   */
  readonly backgroundTasks?: boolean;
  /**
   * Starts with two nodes in two-node mode. A quarter of the runs whose profile is chosen at random
   * then use the profile `failover`, and an eighth `races`. Default: no.
   */
  readonly twoNodes?: boolean;
  /**
   * Fences through SBD disks instead of power switches. Default: in the profile `sbd`, and in a
   * fifth of the runs of two nodes whose profile is chosen at random.
   */
  readonly sbd?: boolean;
  /**
   * The timeout of the watchdogs. By default it is drawn in the profile `recovery` and in half of
   * the runs whose profile is chosen at random, and is 1 s otherwise.
   */
  readonly watchdogTimeoutMs?: number | "random";
  /** Allows idle mode, and starts the faults once the cluster is idle. Default: no. */
  readonly idleMode?: boolean;
  /** Gives the executors watch events, true and false. Default: no. */
  readonly watches?: boolean;
  /** The number of nodes, unless `twoNodes` is set. Default: 3 or 5. */
  readonly nodes?: number;
  /**
   * Uses the timeouts of a real installation. This and the next nine are drawn by default in the
   * runs whose profile is chosen at random, and are off in the others.
   */
  readonly production?: boolean;
  /** Draws cluster options and meta attributes. */
  readonly randomOptions?: boolean;
  /** Adds kernel crashes, and forged, late and repeated reports of them. */
  readonly kernelCrashes?: boolean;
  /** Makes the power switches slow BMCs while the faults last. */
  readonly slowBmcs?: boolean;
  /**
   * Adds an outlet that is unused, swapped, locked or slow. Only with power switches at the newest
   * feature level, and not with a lasting fault, rolling reboots or an administrator of machines.
   */
  readonly wrongOutlets?: boolean;
  /**
   * Runs many groups in place of a drawn site, and kills executors while they gather results. Not
   * with a lasting fault or rolling reboots.
   */
  readonly crowded?: boolean;
  /** Adds rolling reboots to a run that has background tasks and no lasting fault. */
  readonly rollingRuns?: boolean;
  /** Adds edits, pushes and restores of shared files to a run that has background tasks. */
  readonly sharedFiles?: boolean;
  /**
   * Gives the plain groups a secret that changes, is removed, or is missing on one node. Only at
   * the newest feature level, and not with a lasting fault or a crowd.
   */
  readonly secrets?: boolean;
  /**
   * Replaces the rolling reboots by drills, database runs, or stops and starts of the cluster. By
   * default, database runs replace a third of the rolling reboots that are drawn.
   */
  readonly planned?: "drill" | "cluster-stop" | "database" | null;
  /** Leaves one fault unhealed when the others end. Such a run has no administrator. */
  readonly lastingFault?: FaultId | "random" | null;
}

const FAULTS_MS = 30_000;
const ADMINISTRATED_ONE_OF = 4;
/** The shares of the runs with random faults. */
const PERCENT = {
  production: 30,
  randomOptions: 50,
  lastingFault: 30,
  kernelCrashes: 30,
  rollingRuns: 40,
  slowBmcs: 25,
  crowded: 15,
  wrongOutlets: 40,
  sharedFiles: 50,
  secrets: 50,
};
/** Enough that each node gets more operations at once than its built-in limit. */
const CROWDED_GROUPS_PER_NODE = 7;
/** The values that `quorate init` sets on hardware, on virtual machines and in a cloud. */
const PRODUCTION_TOLERANCES_MS = [3_000, 3_000, 3_000, 10_000, 10_000, 30_000];
const PRODUCTION_WATCHDOG_TIMEOUT_MS = 5_000;
/**
 * The fault profiles in which some runs have fence devices that are monitored, or that allow only
 * one login at a time.
 */
const FRAIL_DEVICES: ReadonlySet<Profile> = new Set(["mixed", "pauses", "suspects"] as const);

/** The options that switch off everything that is drawn besides the faults and the cluster's shape. */
export const NO_EXTRAS: Extras = {
  production: false,
  randomOptions: false,
  lastingFault: null,
  kernelCrashes: false,
  rollingRuns: false,
  slowBmcs: false,
  crowded: false,
  wrongOutlets: false,
  sharedFiles: false,
  secrets: false,
};

export function runScenario(options: ScenarioOptions): ScenarioResult {
  const undo = applyPatch(options.mutation ?? null);
  try {
    if (hasNetworks(options)) return playNetworks(options);
    const given = chooseSite(options);
    if (given === null) return play(options);
    if (given.hasLyingScheduler !== true) return playSite(options, given);
    // Lies may keep a service down, so convergence is not demanded
    const result = playSite({ ...options, ...NO_EXTRAS, crowded: options.crowded === true }, given);
    return result.violation?.startsWith("invariant 7") ? { ...result, violation: null } : result;
  } finally {
    undo();
  }
}

function hasNetworks({ seed, site }: ScenarioOptions): boolean {
  return site === "networks" || (site === "random" && isNetworkSeed(seed));
}

function playNetworks({ seed, mutation = null, twoNodes, nodes }: ScenarioOptions): ScenarioResult {
  const site = drawNetworkSite(seed, twoNodes === true ? 2 : nodes);
  const world = networkWorld(site, seed, mutation);
  const workload = new NetworkWorkload(world, site);
  const outcome = outcomeOf(world, () => runNetworkSite(world, site, workload));
  const notes = [JSON.stringify(site), ...outcome.notes];
  return { seed, profile: "networks", site: null, standing: null, ...outcome, notes };
}

function playSite(options: ScenarioOptions, site: Site): ScenarioResult {
  if (site.kind === "faults") return play({ ...options, site, nodes: site.nodes });
  const { seed, mutation = null } = options;
  const world = calmWorld(site, seed, mutation);
  if (options.crowded === true && site.hasLyingScheduler === true)
    killGatheringExecutors(world, new Prng(seed ^ 0x6a7_4e2), FAULTS_MS);
  const outcome = outcomeOf(world, () => runCalmly(world, site));
  return { seed, profile: site.kind, site, standing: null, ...outcome };
}

/** Returns null if the run has no site, or draws it together with its faults. */
function chooseSite(options: ScenarioOptions): Site | null {
  const { seed, site = null, twoNodes, nodes, crowded } = options;
  const size = twoNodes === true ? 2 : nodes;
  if (site === "retries" || (site === "random" && size === undefined && isRetrySeed(seed)))
    return drawRetrySite(seed, size);
  if (site === "pairs" || (site === "random" && size === undefined && isPairedSeed(seed)))
    return drawPairedSite(seed, nodes);
  if (site === "disks" || (site === "random" && size === undefined && isDiskSeed(seed)))
    return drawDiskSite(seed, size);
  if (site === "guests" || (site === "random" && size === undefined && isGuestSeed(seed)))
    return drawGuestSite(seed, size);
  if (site === "careless" || (site === "random" && size === undefined && isCarelessSeed(seed)))
    return drawCarelessSite(seed, { nodes: size, episode: options.episode });
  if (site === "lying")
    return crowded === true ? withCrowd(drawLyingSite(seed, size)) : drawLyingSite(seed, size);
  if (site === "random") return drawCalmSite(seed, size);
  return site === "with-faults" || site === "networks" ? null : site;
}

function outcomeOf(
  world: World,
  run: () => Convergence,
): Omit<ScenarioResult, "seed" | "profile" | "site" | "standing"> {
  const { violation, afterMs: restMs } = catchViolation(run);
  const { queue, checker, notes, workload } = world;
  const judged = workload instanceof SiteWorkload ? workload : null;
  const counts = {
    outages: judged?.outages.counts ?? null,
    retries: judged?.retries?.counts ?? null,
  };
  return { violation, restMs, ...counts, virtualMs: queue.nowMs, entries: checker.entries, notes };
}

function catchViolation(run: () => Convergence): Convergence {
  try {
    return run();
  } catch (error) {
    if (error instanceof Violation) return { violation: error.message, afterMs: 0 };
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    return { violation: `unexpected error: ${text}`, afterMs: 0 };
  }
}

function play({
  seed,
  timingSeed = seed,
  mutation = null,
  profile: wanted = null,
  unfencing = false,
  isolation: isolates = false,
  fencing = {},
  pauseToleranceMs = null,
  backgroundTasks: tasksWanted,
  twoNodes = wanted === "failover" || wanted === "races",
  sbd: sbdWanted,
  watchdogTimeoutMs,
  idleMode = false,
  watches = false,
  nodes: sizeWanted,
  planned = null,
  site: siteWanted = null,
  ...extras
}: ScenarioOptions): ScenarioResult {
  const shape = new Prng(seed ^ 0x5eed);
  const drawn = PROFILES[shape.below(PROFILES.length)]!;
  const pairPrng = new Prng(seed ^ 0x2_0de5);
  const drawsSbd = wanted === null && twoNodes && new Prng(seed ^ 0x2_5bd).below(5) === 0;
  const other = twoNodes && !drawsSbd && new Prng(seed ^ 0x2_7a4e).below(5) === 0 ? "races" : drawn;
  const profile = wanted ?? (twoNodes && pairPrng.below(4) === 0 ? "failover" : other);
  const isDirected = profile === "failover" || profile === "races";
  const recoveryPrng = new Prng(seed ^ 0x4ec0);
  const recoveryFencing = wanted === "recovery" ? drawFencing(recoveryPrng) : null;
  const sbd = sbdWanted ?? (wanted === "sbd" || drawsSbd || recoveryFencing === "sbd");
  const fencesByWatchdog = profile === "watchdog" || recoveryFencing === "watchdog";
  const size = 3 + 2 * shape.below(2);
  const nodes = twoNodes ? 2 : (sizeWanted ?? size);
  const devicePrng = new Prng(seed ^ 0xde_71ce);
  const isFrail = (): boolean => FRAIL_DEVICES.has(profile) && devicePrng.below(3) === 0;
  const daemonPrng = new Prng(seed ^ 0xdae_303);
  const draw = daemonPrng.below(6);
  const isolation = isolates ? ISOLATIONS[seed % ISOLATIONS.length]! : null;
  const isCalm = profile === "daemons" && draw < 3;
  const hasRandomFaults = !isDirected && !isCalm && profile !== "recovery";
  const { production, randomOptions, lastingFault, kernelCrashes, rollingRuns, ...more } = {
    ...drawExtras(seed, { isAllowed: wanted === null && hasRandomFaults, profile }),
    ...(hasRandomFaults ? extras : {}),
  };
  const { slowBmcs, crowded, wrongOutlets } = more;
  // Direct alarms are among the background tasks
  const needsTasks = profile === "daemons" || lastingFault !== null || isolates;
  const backgroundTasks = tasksWanted ?? (needsTasks || (wanted === null && draw < 2));
  const plan = drawPlan(seed, nodes, unfencing || isolates ? "one" : fencing.layout);
  const toleranceMs = pauseToleranceMs ?? chooseTolerance(seed, production);
  const productionTimeoutMs = production ? PRODUCTION_WATCHDOG_TIMEOUT_MS : undefined;
  const isRolling = lastingFault === null && rollingRuns && backgroundTasks;
  const onlyResources = lastingFault !== null || administratorPrng(seed, profile) !== null;
  const mayLackSite = siteWanted === null || typeof siteWanted === "string";
  const isCrowded = crowded && mayLackSite && !isRolling && lastingFault === null;
  const chosen = hasRandomFaults && !isRolling && !isCrowded ? siteWanted : null;
  const site =
    typeof chosen === "string" ? drawSite(seed, { kind: "faults", nodes, onlyResources }) : chosen;
  const groups = 1 + shape.below(3) + (isCrowded ? CROWDED_GROUPS_PER_NODE * nodes : 0);
  const isNewest = (site?.featureLevel ?? FEATURE_LEVEL) === FEATURE_LEVEL;
  const hasSecrets = more.secrets && isNewest && lastingFault === null && !isCrowded;
  const edits = [
    ...(hasSecrets ? [withSecrets] : []),
    ...(profile === "races" && seed % 2 === 0 ? [withLongFenceTimeout] : []),
    ...(unfencing ? [withUnfencing] : []),
    ...(site === null ? [] : [(cib: string) => withSite(cib, site)]),
  ];
  const world = new World({
    timing: production ? PRODUCTION_TIMING : QUICK_TIMING,
    ...(site === null
      ? {}
      : {
          options: FIXED_OPTIONS,
          foundingLevel: foundingLevelOf(site, seed),
          logScale: LOG_SCALE,
        }),
    ...(randomOptions ? { options: drawOptions(new Prng(seed ^ 0x0b7_105)) } : {}),
    seed: timingSeed,
    // Agents write their attributes through a background task
    backgroundTasks: backgroundTasks || site !== null,
    idleMode,
    watches,
    twoNodes,
    sbd,
    nodes,
    groups: site === null ? groups : 1,
    mutation,
    edit: (cib) => edits.reduce((text, edit) => edit(text), cib),
    watchdogModel: chooseWatchdog(seed, wanted, watchdogTimeoutMs ?? productionTimeoutMs),
    watchdogs: fencesByWatchdog || (isDirected && pairPrng.below(4) === 0),
    fenceDevice: !sbd && (!fencesByWatchdog || new Prng(seed ^ 0xd06).below(3) === 0),
    plan: isolation === null ? plan : { ...plan, isolation },
    pauseToleranceMs: toleranceMs,
    // No device monitors in the `mixed` profile, where clock jumps may keep a fail count from
    // ever expiring
    monitoredDevices: isFrail() && profile !== "mixed" && !sbd,
  });
  if (production) world.sbd?.setMsgwait((2 * world.watchdogModel.timeoutMs) / 1_000);
  if (hasSecrets) {
    world.secrets = new SecretChecker();
    provideSecrets(world);
  }
  const hasOneLogin = isFrail();
  if (hasOneLogin) world.power.allowOneLogin();
  // With unfencing, the only allowed device fault is `drops` (a broken connection), because an
  // outlet's status cannot confirm an unfencing
  world.power.onlyFault = fencing.fault ?? (unfencing ? "drops" : null);
  if (isolates) world.power.onlyFault = fencing.fault ?? drawStorageFault(seed);
  const { layout, action } = world.power.plan;
  const devices = `fence devices: ${isolation ?? layout} (${action})`;
  world.note(`${world.names.length} nodes, ${world.groups} groups, faults: ${profile}, ${devices}`);
  world.note(
    `pause-tolerance: ${toleranceMs} ms, monitored devices: ${world.monitoredDevices}, one login: ${hasOneLogin}`,
  );
  if (world.watchdogs) world.note(`watchdogs: ${JSON.stringify(world.watchdogModel)}`);
  if (production) world.note("production timeouts");
  if (randomOptions) world.note(`options: ${JSON.stringify(world.options)}`);
  const hasSwitches = !sbd && !fencesByWatchdog && !unfencing && !isolates;
  const hasReadings = hasSwitches && isNewest;
  const mayMiswire = wrongOutlets && hasReadings && !onlyResources && !isRolling;
  const outlets = mayMiswire ? new WrongOutlets(world, seed) : null;
  let standing: Standing | null = null;
  const workload = site === null ? null : new SiteWorkload(world, site);
  const outcome = outcomeOf(world, () => {
    for (const node of world.nodes.values())
      world.queue.after(shape.below(1_500), () => node.powerOn());
    if (isCrowded || (crowded && site?.hasLyingScheduler === true))
      killGatheringExecutors(world, new Prng(seed ^ 0x6a7_4e2), FAULTS_MS);
    world.run(4_000 + shape.below(4_000));
    outlets?.awaitReading();
    if (idleMode) awaitIdleMode(world);
    if (profile === "recovery") {
      injectRecovery(world, recoveryPrng);
      return { violation: null, afterMs: 0 };
    }
    const clients = new Clients(world, new Prng(seed ^ 0xc11e), { loads: seed % 16 === 15 });
    let administrator: Administrator | PlannedWork | null = null;
    let unhealed: UnhealedFault | null = null;
    if (isCalm) injectToleratedFaults(world, daemonPrng);
    else if (profile === "failover") injectTwoNodeFailures(world, pairPrng);
    else if (profile === "races") injectTwoNodeRace(world, pairPrng);
    else {
      workload?.play(FAULTS_MS);
      editOneList(world, seed);
      breakOneConfig(world, seed);
      if (isRolling) {
        const isDrawn = extras.rollingRuns === undefined;
        const isDatabase = isDrawn && new Prng(seed ^ 0xda7a_ba5e).below(3) === 0;
        administrator = planWork(world, seed, planned ?? (isDatabase ? "database" : "reboot"));
      } else if (lastingFault === null) administrator = drawAdministrator(world, { seed, profile });
      else {
        const fault = lastingFault === "random" ? null : lastingFault;
        const prng = new Prng(seed ^ 0x1a57_1a9);
        unhealed = new UnhealedFault(world, prng, { fault, withinMs: FAULTS_MS });
      }
      if (slowBmcs && !unfencing && !isolates) injectSlowBmcs(world, seed);
      outlets?.inject();
      if (more.sharedFiles && world.backgroundTasks)
        editFiles(world, new Prng(seed ^ 0xf11e5), FAULTS_MS);
      if (hasSecrets) editSecrets(world, new Prng(seed ^ 0x5ec2e7), FAULTS_MS);
      injectSbdFaults(world, { seed, lastsMs: FAULTS_MS });
      disturb(world, { seed, profile, lastsMs: FAULTS_MS });
      if (kernelCrashes) injectKernelCrashes(world, { seed, lastsMs: FAULTS_MS });
      const count = profile === "daemons" ? 3 + daemonPrng.below(6) : daemonPrng.below(3);
      if (backgroundTasks) injectDaemonFaults(world, daemonPrng, { count, lastsMs: FAULTS_MS });
      injectFaults(world, { profile, prng: shape, lastsMs: FAULTS_MS });
      administrator?.stop();
    }
    standing = unhealed?.judge() ?? null;
    unhealed?.repair();
    clients.stop();
    world.secrets?.checkReplicas(world.nodes.values());
    return converge({ world, history: clients.history, administrator });
  });
  return { seed, profile, site, standing, ...outcome };
}

type PlannedWork = RollingOperator | ClusterStopOperator | DatabaseOperator;

function planWork(world: World, seed: number, kind: RunKindName | "cluster-stop"): PlannedWork {
  const prng = new Prng(seed ^ 0x4011);
  if (kind === "cluster-stop") return new ClusterStopOperator(world, prng);
  if (kind === "database") return new DatabaseOperator(world, prng);
  return new RollingOperator(world, prng, kind);
}

type Extras = Required<Pick<ScenarioOptions, keyof typeof PERCENT>>;

/** Uses a separate PRNG, so that a run without extras does not depend on them. */
function drawExtras(
  seed: number,
  { isAllowed, profile }: { isAllowed: boolean; profile: Profile },
): Extras {
  const prng = new Prng(seed ^ 0xe87_4a5);
  const has = (percent: number): boolean => prng.below(100) < percent && isAllowed;
  return {
    production: has(PERCENT.production),
    randomOptions: has(PERCENT.randomOptions),
    lastingFault: has(PERCENT.lastingFault) && !needsAdministrator(profile) ? "random" : null,
    kernelCrashes: has(PERCENT.kernelCrashes),
    rollingRuns: has(PERCENT.rollingRuns) && !needsAdministrator(profile),
    // New draws come last, so that known seeds keep the others
    slowBmcs: has(PERCENT.slowBmcs),
    crowded: has(PERCENT.crowded),
    wrongOutlets: has(PERCENT.wrongOutlets),
    sharedFiles: has(PERCENT.sharedFiles),
    // The stored scenarios draw none from this sequence
    secrets: new Prng(seed ^ 0x5ec19).below(100) < PERCENT.secrets && isAllowed,
  };
}

function chooseTolerance(seed: number, isProduction: boolean): number {
  const prng = new Prng(seed ^ 0x70_1e7);
  if (!isProduction) return drawTolerance(prng);
  return PRODUCTION_TOLERANCES_MS[prng.below(PRODUCTION_TOLERANCES_MS.length)]!;
}

function drawFencing(prng: Prng): "watchdog" | "sbd" | "power" {
  return (["watchdog", "watchdog", "sbd", "sbd", "power"] as const)[prng.below(5)]!;
}

function chooseWatchdog(
  seed: number,
  profile: Profile | null,
  timeoutMs: ScenarioOptions["watchdogTimeoutMs"],
): WatchdogModel {
  const prng = new Prng(seed ^ 0xd06_60);
  const drawn = drawWatchdog(prng);
  if (timeoutMs !== undefined) return timeoutMs === "random" ? drawn : { ...drawn, timeoutMs };
  const isDrawn = profile === "recovery" || (profile === null && prng.below(2) === 0);
  return isDrawn ? drawn : QUICK_WATCHDOG;
}

function needsAdministrator(profile: Profile): boolean {
  return profile === "members" || profile === "backups";
}

/**
 * Adds a simulated administrator to some runs. Uses a separate PRNG, so that the random sequence of
 * the remaining runs is unaffected.
 */
function drawAdministrator(
  world: World,
  { seed, profile }: { seed: number; profile: Profile },
): Administrator | null {
  const prng = administratorPrng(seed, profile);
  return prng === null
    ? null
    : new Administrator(world, prng, { onlyBackups: profile === "backups" });
}

/** Returns null if the run has no administrator of machines. */
function administratorPrng(seed: number, profile: Profile): Prng | null {
  const prng = new Prng(seed ^ 0xad_314);
  return needsAdministrator(profile) || prng.below(ADMINISTRATED_ONE_OF) === 0 ? prng : null;
}

/** A third of the sites at the previous release's level reach it by a migration. */
function foundingLevelOf({ featureLevel }: Site, seed: number): number | undefined {
  if (featureLevel === undefined || seed % 3 !== 0) return featureLevel;
  return 1 + (Math.floor(seed / 3) % (featureLevel - 1));
}
