import { expect, test } from "vitest";
import { keepComments } from "./keep-comments.ts";

const before = `<?xml version="1.0"?>
<!-- of 2007 -->
<cib>
  <!-- a > b -->
  <a id="1"><!-- in a --></a>
  <b><!-- gone --><c id="2"/></b>
  <!-- the end -->
</cib>
<!-- signed -->`;

test.each([
  {
    name: "keeps each comment before the same element",
    after: `<cib>\n  <a id="1">\n    <x/>\n  </a>\n  <b>\n    <c id="2"/>\n  </b>\n</cib>\n`,
    want: `<!-- of 2007 -->
<cib>
  <!-- a > b -->
  <a id="1">
    <x/>
    <!-- in a -->
  </a>
  <b>
    <!-- gone -->
    <c id="2"/>
  </b>
  <!-- the end -->
</cib>
<!-- signed -->
`,
  },
  {
    name: "moves a removed element's comment to the end of the surviving ancestor",
    after: `<cib>\n  <b/>\n</cib>\n`,
    want: `<!-- of 2007 -->
<cib>
  <b/>
  <!-- a > b -->
  <!-- in a -->
  <!-- gone -->
  <!-- the end -->
</cib>
<!-- signed -->
`,
  },
])("$name", ({ after, want }) => expect(keepComments(before, after)).toBe(want));

test("leaves a document without comments unchanged", () => {
  expect(keepComments("<cib/>", "<cib>\n</cib>\n")).toBe("<cib>\n</cib>\n");
});
