/**
 * The schema with which pcs validates the XML output of the tools. Pacemaker installs one for each of its versions. Ours accepts any
 * output, since older schemas reject what newer tools add.
 */
export const answerSchema = {
  folder: "/usr/share/pacemaker/api",
  name: "api-result.rng",
  text: `<?xml version="1.0" encoding="UTF-8"?>
<grammar xmlns="http://relaxng.org/ns/structure/1.0">
  <start>
    <element name="pacemaker-result"><ref name="anything"/></element>
  </start>
  <define name="anything">
    <zeroOrMore>
      <choice>
        <attribute><anyName/></attribute>
        <text/>
        <element><anyName/><ref name="anything"/></element>
      </choice>
    </zeroOrMore>
  </define>
</grammar>
`,
} as const;
