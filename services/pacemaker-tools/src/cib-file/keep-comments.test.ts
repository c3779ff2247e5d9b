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
    name: "each stands before what it stood before",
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
    name: "where that is gone, at the end of what is left around it",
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

test("a document without comments stays as it is", () => {
  expect(keepComments("<cib/>", "<cib>\n</cib>\n")).toBe("<cib>\n</cib>\n");
});
