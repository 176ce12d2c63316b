/** `quorate check standby` on hosts with systemd and Debian's agents: one difference at a time. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { dirname } from "node:path";
import { shellQuote } from "../../lib/base/shell-quote.ts";
import { BINARY, Lab, until, whyNotAsRoot } from "../e2e/hosts.ts";
import { systemWithServices } from "../package/debian.ts";
import { whyNoPackages } from "../packages.ts";

const skip = whyNotAsRoot() ?? whyNoPackages(["debootstrap"]);
if (skip !== undefined) console.log(`e2e of quorate check standby skipped: ${skip}`);

setDefaultTimeout(180_000);

const [ACTIVE, STANDBY] = ["server6", "server7"];
const PREPARATION = `set -e
${shellQuote(BINARY)} install --systemd
printf '#!/bin/sh\\nexec quorate lab fence "$@"\\n' > /usr/sbin/fence_lab; chmod 755 /usr/sbin/fence_lab
systemctl disable --now nginx
useradd -m -u 1500 shop
mkdir /home/shop/.shop; echo secret | tee /home/shop/.pgpass > /home/shop/.shop/auth; hostname > /home/shop/.psql_history
mkdir -p /opt/shop /var/log/shop /srv/disk/data /srv/shared /etc/shop /etc/systemd/system/shop.service.d
chown shop /var/log/shop /srv/disk/data
useradd -u 1600 clerk; useradd visitor-$(hostname); install -d -o clerk /srv/disk/letters
echo PORT=1 > /etc/default/shop-north; echo RATE=1 > /var/lib/shop-env
printf '#!/bin/sh\\nKEYS=/srv/keys\\ntest -z "$1" || . /etc/default/shop-n$1\\ntest -r $KEYS/shop && prepare-shop\\nexec sleep 9999\\n' > /opt/shop/run; chmod 755 /opt/shop/run
mkdir -p /srv/keys /opt/shop/plugins/pay /usr/lib/nginx/modules
touch /srv/keys/shop /opt/shop/.env /opt/shop/plugins/pay/card.jar /opt/shop/plugins/pay/bill.jar /usr/lib/nginx/modules/geo.so
truncate -s 5M /opt/shop/plugins/pay/bill.jar
touch /opt/shop/orders-$(hostname); ln -s /bin/true /usr/local/bin/prepare-shop
printf 'name = %s\\ncertificate = /opt/shop/shop.pem\\nlog = /var/log/shop/shop.log\\nhost = stock\\ndata = /opt/shop/data\\npassword = /s3cr3t\\n' $(hostname) > /etc/shop/shop.conf
echo certificate > /opt/shop/shop.pem
mkdir -p /var/lib/shop/orders /var/lib/shop/stock; echo 'store = /var/lib/shop' >> /etc/shop/shop.conf
hostname | sed -n "/7/s/.*/primary_conninfo = 'host=server6'/p" > /var/lib/shop/postgresql.auto.conf
ln -s /srv/shared/data /opt/shop/data
echo 172.25.12.90 stock >> /etc/hosts
echo MODE=fast > /etc/default/shop-env
printf '[Service]\\nUser=shop\\nEnvironmentFile=/etc/default/shop-env\\nEnvironmentFile=/var/lib/shop-env\\nExecStart=/opt/shop/run\\n' > /etc/systemd/system/shop.service
printf '[Service]\\nLimitNOFILE=4096\\n' > /etc/systemd/system/shop.service.d/limits.conf
systemctl daemon-reload`;
const CONFIGURATION = `crm configure <<END
primitive power stonith:fence_lab
primitive files Filesystem params device=/srv/disk directory=/srv/shared fstype=none options=bind
primitive address IPaddr2 params ip=172.25.12.200 nic=eth0
primitive shop systemd:shop
primitive web systemd:nginx
primitive worker anything params binfile=/bin/sleep cmdline_options=9999 workdir=/srv/shared/data
group all files address shop web worker
location home all 100: ${ACTIVE}
commit
END`;

describe.skipIf(skip !== undefined)("quorate check standby", () => {
  let lab: Lab;
  const succeeds = (host: string, line: string) =>
    until(
      `${host}# ${line}`,
      90_000,
      async () => ((await lab.sh(host, line)).exit === 0 ? true : undefined),
      async () => (await lab.sh(ACTIVE, "crm_mon -1rf")).text,
    );
  const check = () => lab.sh(ACTIVE, "quorate check standby");
  const titles = (text: string) => text.match(/^(error|warning|notice): .*/gm) ?? [];
  const aside = (path: string): [string, string] => [
    `mv ${path} /root/aside`,
    `mv /root/aside ${path}`,
  ];

  beforeAll(async () => {
    const root = systemWithServices();
    lab = Lab.open(`standby${process.pid}`, "2", "--root", root, "--bind", dirname(BINARY));
    for (const host of lab.hosts) {
      await succeeds(host, "systemctl is-active multi-user.target");
      await lab.must(host, PREPARATION);
    }
    await lab.must(ACTIVE, "quorate init --name shop");
    const [join = ""] = /quorate join .*/.exec(await lab.must(ACTIVE, "quorate invite")) ?? [];
    await lab.must(STANDBY, join);
    await lab.must(ACTIVE, CONFIGURATION);
    await succeeds(ACTIVE, `crm_mon -1 | grep 'worker.*Started ${ACTIVE}'`);
    // The first run makes the system.
  }, 900_000);

  afterAll(() => {
    if (process.env["KEEP_LAB"] === undefined) lab?.down();
  });

  test("hosts that were set up alike raise no alarm, and nothing changes", async () => {
    const before = await lab.must(ACTIVE, "cibadmin -Q | head -1");
    const { exit, text } = await check();
    expect([exit, titles(text)]).toEqual([0, []]);
    expect(await lab.must(ACTIVE, "cibadmin -Q | head -1")).toBe(before);
    expect(await lab.must(ACTIVE, "quorate check --this-host")).not.toMatch(/s3cr3t|MODE/);
  });

  test("a host with another password is found, and the password is not shown", async () => {
    await lab.must(
      ACTIVE,
      "crm configure primitive vault ocf:pacemaker:Dummy op monitor interval=10s && cibsecret set vault passwd n3w && crm_resource --wait",
    );
    await lab.must(STANDBY, "cibsecret -C set vault passwd 0ld");
    const { text } = await check();
    expect(titles(text)).toEqual([
      expect.stringContaining("vault: the secret passwd differs between"),
    ]);
    expect(text).not.toMatch(/n3w|0ld/);
    await lab.must(ACTIVE, "cibsecret sync");
    expect(titles((await check()).text)).toEqual([]);
    await lab.must(ACTIVE, "crm -w resource stop vault && crm configure delete vault");
  });

  test.each<readonly [string, string, string]>([
    ["error: shop: /opt/shop/shop.pem does not exist on server7", ...aside("/opt/shop/shop.pem")],
    ["error: shop: /var/log/shop does not exist on server7", ...aside("/var/log/shop")],
    ["error: shop: /etc/default/shop-env does not exist", ...aside("/etc/default/shop-env")],
    ["error: web: /etc/nginx/mime.types does not exist", ...aside("/etc/nginx/mime.types")],
    [
      "warning: web: /etc/nginx/sites-enabled/default does not",
      ...aside("/etc/nginx/sites-enabled/default"),
    ],
    ["warning: shop: /opt/shop/.env does not exist on server7", ...aside("/opt/shop/.env")],
    ["warning: shop: /srv/keys/shop does not exist on server7", ...aside("/srv/keys/shop")],
    ["shop: the program prepare-shop does not exist", ...aside("/usr/local/bin/prepare-shop")],
    [
      "the library /opt/shop/plugins/pay/card.jar does not",
      ...aside("/opt/shop/plugins/pay/card.jar"),
    ],
    ["shop: /opt/shop/plugins/pay does not exist", ...aside("/opt/shop/plugins/pay")],
    ["web: /usr/lib/nginx/modules", ...aside("/usr/lib/nginx/modules/geo.so")],
    ["shop: /home/shop/.pgpass does not exist on server7", ...aside("/home/shop/.pgpass")],
    [
      "warning: shop: /home/shop/.shop/auth differs",
      "echo other > /home/shop/.shop/auth",
      "echo secret > /home/shop/.shop/auth",
    ],
    ["shop: the data directory /var/lib/shop/orders does not", ...aside("/var/lib/shop/orders")],
    [
      "warning: web: the package nginx-common has the version 0.1 on server7",
      "cp /var/lib/dpkg/status /root; sed -i '/^Package: nginx-common$/,/^$/s/^Version:.*/Version: 0.1/' /var/lib/dpkg/status",
      "cp /root/status /var/lib/dpkg",
    ],
    ["error: shop: /var/lib/shop-env does not exist", ...aside("/var/lib/shop-env")],
    ["shop: /etc/default/shop-north does not exist", ...aside("/etc/default/shop-north")],
    [
      "warning: web: the library /usr/lib/nginx/modules/geo.so differs",
      "echo 2 > /usr/lib/nginx/modules/geo.so",
      ": > /usr/lib/nginx/modules/geo.so",
    ],
    [
      "warning: shop: the library /opt/shop/plugins/pay/bill.jar differs",
      "truncate -s 6M /opt/shop/plugins/pay/bill.jar",
      "truncate -s 5M /opt/shop/plugins/pay/bill.jar",
    ],
    [
      "error: files: the owner clerk has the uid 1602 on server7, but 1600",
      "usermod -u 1602 clerk",
      "usermod -u 1600 clerk",
    ],
    [
      "warning: address: the interface eth0 has the MTU 1499",
      "ip link set eth0 mtu 1499",
      "ip link set eth0 mtu 1500",
    ],
    ["limits.conf does not exist", ...aside("/etc/systemd/system/shop.service.d/limits.conf")],
    ["notice: files: the mount point /srv/shared does not exist", ...aside("/srv/shared")],
    [
      "error: shop: /opt/shop/run has the mode 644",
      "chmod 644 /opt/shop/run",
      "chmod 755 /opt/shop/run",
    ],
    [
      "error: web: the unit nginx.service is masked",
      "systemctl mask nginx",
      "systemctl unmask nginx",
    ],
    [
      "error: shop: /opt/shop/shop.pem has expired on server7",
      `cd /root; openssl req -new -newkey ed25519 -nodes -subj /CN=shop -keyout key -out request
        openssl x509 -req -in request -key key -days -1 > /opt/shop/shop.pem`,
      "echo certificate > /opt/shop/shop.pem",
    ],
    [
      "error: shop: /var/log/shop lacks its mount from /etc/fstab",
      "echo 'tmpfs /var/log/shop tmpfs nofail' >> /etc/fstab",
      "sed -i /shop/d /etc/fstab",
    ],
    [
      "warning: shop: /var/log/shop is read-only",
      "mount -o bind,ro /var/log/shop /var/log/shop",
      "umount /var/log/shop",
    ],
    [
      "warning: shop: the host stock differs",
      "cp /etc/hosts /root; sed s/12.90/12.91/ /root/hosts > /etc/hosts",
      "cat /root/hosts > /etc/hosts",
    ],
    [
      "warning: address: the address 172.25.12.200 belongs to br0, not to eth0",
      "ip link add br0 up type bridge; ip address add 172.25.12.201/29 dev br0",
      "ip link delete br0",
    ],
    [
      "warning: shop: /var/lib/shop/postgresql.auto.conf differs",
      "echo 'max_connections = 5' >> /var/lib/shop/postgresql.auto.conf",
      "sed -i /max_/d /var/lib/shop/postgresql.auto.conf",
    ],
    ["warning: nginx starts at boot", "systemctl enable nginx", "systemctl disable nginx"],
    ["error: shop: the user shop has the uid 1501", "usermod -u 1501 shop", "usermod -u 1500 shop"],
    [
      "error: shop: /opt/shop/data leads to the cluster's storage on server6, but not on server7",
      "rm /opt/shop/data; mkdir /opt/shop/data; touch /opt/shop/data/old",
      "rm -r /opt/shop/data; ln -s /srv/shared/data /opt/shop/data",
    ],
  ])("%s", async (title, harm, repair) => {
    await lab.must(STANDBY, harm);
    const { text } = await check();
    await lab.must(STANDBY, repair);
    expect(titles(text).join("\n")).toContain(title);
  });

  test("other content is a warning, which every host keeps until it is acknowledged", async () => {
    const kept = () => lab.must(STANDBY, "cat /var/lib/pacemaker/standby-check.json");
    await lab.must(STANDBY, "echo MODE=slow > /etc/default/shop-env");
    const { exit, text } = await check();
    expect([exit, titles(text)]).toEqual([
      1,
      ["warning: shop: /etc/default/shop-env differs between server6 and server7"],
    ]);
    expect(JSON.parse(await kept()).findings).toEqual([
      { id: "standby-differs", level: "warning", resource: "shop", node: STANDBY },
    ]);
    await lab.must(ACTIVE, `quorate check --acknowledge ${/id: (.*)/.exec(text)?.[1]}`);
    expect((await check()).exit).toBe(0);
    expect(JSON.parse(await kept()).findings).toEqual([]);
  });

  test("a user other than root learns nothing", async () => {
    for (const words of ["standby", "--this-host"]) {
      const { text } = await lab.sh(ACTIVE, `runuser -u hacluster -- quorate check ${words}`);
      expect(text).toContain("only root can do this");
    }
  });

  test("a device that does not know a node is an error", async () => {
    await lab.must(
      ACTIVE,
      "crm resource param power set pcmk_host_map 'server6:server6;server7:gone'",
    );
    expect(titles((await check()).text)).toEqual([
      "error: no other node can reach a fence device that knows server7",
    ]);
    await lab.must(ACTIVE, "crm resource param power delete pcmk_host_map");
  });

  test("a node that does not answer is unknown", async () => {
    await lab.must(STANDBY, "crm cluster stop");
    const { exit, text } = await check();
    expect(exit).toBe(1);
    expect(text).toContain("warning: web: it is unknown whether server7 is ready");
  });
});
