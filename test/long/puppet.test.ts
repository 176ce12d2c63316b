/** Puppet's module corosync sets up a cluster, and changes and removes what runs there. */
import { expect, test } from "bun:test";
import { LIMIT_MS, onHosts, skip } from "./other-programs.ts";

const CLUSTER = `class { 'corosync':
  package_corosync => false, package_pacemaker => false, package_crmsh => false,
  cluster_name => 'puppet', authkey => '/etc/puppet/authkey', enable_totem_interface => false,
  set_votequorum => true, quorum_members => ['172.25.12.6', '172.25.12.7'],
  quorum_members_names => ['server6', 'server7'], test_corosync_config => true,
  manage_pacemaker_service => true,
}
`;

const services = (address: string): string => `${CLUSTER}
cs_property { 'stonith-enabled': value => 'false' } -> Cs_primitive <| |>
cs_rsc_defaults { 'resource-stickiness': value => '100' }
Cs_primitive {
  primitive_class => 'ocf', provided_by => 'heartbeat', primitive_type => 'Dummy',
  operations => { 'monitor' => { 'interval' => '10s' } },
}
cs_primitive { 'vip':
  primitive_type => 'IPaddr2', parameters => { 'ip' => '${address}', 'cidr_netmask' => '24' },
}
cs_primitive { ['files', 'web', 'cache']: }
cs_group { 'site': primitives => ['files', 'web'] }
cs_clone { 'caches': primitive => 'cache', notify_clones => true }
cs_location { 'home': primitive => 'vip', node_name => 'server7', score => 'INFINITY' }
cs_colocation { 'together': primitives => ['vip', 'site'], require => Cs_group['site'] }
cs_order { 'in-turn': first => 'vip', second => 'site', require => Cs_group['site'] }`;

/** The module wants `primitives` even here, and only a direct arrow reverses its own order. */
const NOTHING = `${CLUSTER}
cs_order { 'in-turn': ensure => absent, first => 'vip', second => 'site' }
cs_colocation { 'together': ensure => absent, primitives => ['vip', 'site'] }
cs_location { 'home': ensure => absent, primitive => 'vip' }
cs_group { 'site': ensure => absent, primitives => ['files', 'web'] }
cs_clone { 'caches': ensure => absent, primitive => 'cache' }
cs_primitive { ['vip', 'files', 'web', 'cache']: ensure => absent }
$constraints = [Cs_order['in-turn'], Cs_colocation['together'], Cs_location['home']]
$constraints -> [Cs_group['site'], Cs_clone['caches']] -> Cs_primitive <| |>
$constraints -> Cs_primitive <| |>`;

const [FIRST, SECOND] = ["172.25.12.201", "172.25.12.202"];
/** The code of `--detailed-exitcodes` for changes without a failure. */
const CHANGED = 2;

test.skipIf(skip !== undefined)(
  "Puppet creates, keeps, changes and removes resources, each in one run",
  () =>
    onHosts(12, 2, async (lab) => {
      const apply = async (host: string, manifest: string) => {
        const line = "cat > site.pp; puppet apply --color=false --detailed-exitcodes site.pp";
        const { exit, text } = await lab.sh(host, line, manifest, 300_000);
        expect(exit, text).toBe(CHANGED);
        return text.match(/(?<=^Notice: \/Stage).*?(?=: )/gm);
      };
      const holders = async () => {
        await lab.must("server6", "crm_resource --wait");
        return [await lab.holders(FIRST), await lab.holders(SECOND)];
      };
      const running = (host: string) => lab.must(host, "cd /run/resource-agents; echo Dummy-*");
      for (const host of lab.hosts) {
        await lab.must(host, "seq 100 > /etc/puppet/authkey");
        await apply(host, CLUSTER);
      }
      await lab.until("server6", "crm_mon -1 | grep -F 'Online: [ server6 server7 ]'");

      await apply("server6", services(FIRST));
      expect(await holders()).toEqual([["server7"], []]);
      expect(await running("server6")).toBe("Dummy-cache.state\n");
      expect(await running("server7")).toMatch(/cache.*files.*web/);
      // The module looks for a score, for which crmsh stores kind="Mandatory" too.
      expect(await apply("server7", services(FIRST))).toEqual([
        "[main]/Main/Cs_order[in-turn]/score",
      ]);

      await apply("server6", services(SECOND));
      expect(await holders()).toEqual([[], ["server7"]]);

      await apply("server6", NOTHING);
      expect(await holders()).toEqual([[], []]);
      for (const host of lab.hosts) expect(await running(host)).toBe("Dummy-*\n");
      expect(await lab.must("server7", "cibadmin -Q -o configuration")).not.toMatch(
        /<(primitive|group|clone|rsc_location|rsc_colocation|rsc_order) /,
      );
    }),
  LIMIT_MS,
);
