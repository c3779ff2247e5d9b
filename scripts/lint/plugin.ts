/** The project's own lint rules, as a plugin for oxlint. */
import * as levels from "../../libs/core/src/feature-level.ts";

interface Node {
  readonly type: string;
  readonly name?: string;
  readonly value?: unknown;
  readonly property?: Node;
  readonly imported?: Node;
}

interface Context {
  report(problem: { readonly node: Node; readonly message: string }): void;
}

interface Rule {
  create(context: Context): Readonly<Record<string, (node: never) => void>>;
}

const { LOWEST_LEVEL } = levels;
const MESSAGE =
  `Nothing operates below feature level ${LOWEST_LEVEL}. ` +
  "Only libs/replica and folders named `migration` know lower levels: see docs/adr/0021.";

/** A check for one of these levels is always true in a running cluster. */
const REACHED_LEVELS: ReadonlySet<string> = new Set(
  Object.entries(levels)
    .filter(([name, level]) => name !== "LOWEST_LEVEL" && Number(level) <= LOWEST_LEVEL)
    .map(([name]) => name),
);

/** 0 is the absent value of a protobuf field. */
function isOldLevel({ type, value }: Node): boolean {
  return type === "Literal" && typeof value === "number" && value > 0 && value < LOWEST_LEVEL;
}

function isLevelVariable({ name, property }: Node): boolean {
  return /^(feature|founding)Level/.test(name ?? property?.name ?? "");
}

const noOldLevels: Rule = {
  create(context) {
    function checkPair(one: Node, other: Node): void {
      if (isLevelVariable(one) && isOldLevel(other))
        context.report({ node: other, message: MESSAGE });
    }
    function checkSides({ left, right }: { readonly left: Node; readonly right: Node }): void {
      checkPair(left, right);
      checkPair(right, left);
    }
    return {
      ImportSpecifier(node: Node) {
        if (REACHED_LEVELS.has(node.imported?.name ?? ""))
          context.report({ node, message: MESSAGE });
      },
      AssignmentExpression: checkSides,
      AssignmentPattern: checkSides,
      "BinaryExpression[operator=/^[<>=!]/]": checkSides,
      Property: ({ key, value }: { readonly key: Node; readonly value: Node }) =>
        checkPair(key, value),
    };
  },
};

const plugin: { readonly meta: object; readonly rules: Readonly<Record<string, Rule>> } = {
  meta: { name: "quorate" },
  rules: { "no-old-levels": noOldLevels },
};

export default plugin;
