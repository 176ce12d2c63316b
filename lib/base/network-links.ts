/** Says whether a network interface leads out of its host (docs/reference/services.md "Interfaces"). */

export interface NetworkLink {
  readonly name: string;
  readonly alternativeNames?: readonly string[];
  /** As in `ip link add type KIND`. Hardware has none. */
  readonly kind?: string | undefined;
  readonly isUp: boolean;
  readonly hasCarrier: boolean;
  /** The link has had no carrier since the kernel made it. */
  readonly neverHadCarrier?: boolean;
  /** The link is point-to-point, or uses no ARP. */
  readonly hasNoNeighbours?: boolean;
  /** The bridge or bond of which this link is a port. */
  readonly master?: string | undefined;
  /** The link that carries this one, as for a VLAN, or the other end of a veth. */
  readonly parent?: string | undefined;
  /** The link is a port on which its bridge does not forward, or which its bond keeps as a backup. */
  readonly isBlocked?: boolean;
  /** The link is a bond that watches its ports, and so switches to a backup by itself. */
  readonly hasMonitor?: boolean;
}

const STACKED = /^(vlan|macvlan|macvtap|ipvlan|macsec)$/;
const BONDS = /^(bond|team)$/;
const TUNNELS = /^(tun|vxlan|geneve|gretap|ip6gretap)$/;
/** Virtual machines and containers are plugged into a bridge with these. */
const GUEST_KINDS = /^(tun|veth|dummy)$/;
const XEN_GUEST = /^vif\d/;
/** In a container, the host's own cable is a veth too. Only its name tells it from a guest's. */
const CONTAINER_CABLE = /^(eth|en|host)/;
/** The kind of each bridge and internal port of Open vSwitch. */
const OVS = "openvswitch";
/** The kernel lists this as the master of the other ports, to whichever bridge they belong. */
const OVS_DATAPATH = "ovs-system";
/** Without the kernel's module, there is this link instead. The bridges are then of the kind tun, and have no ports. */
const OVS_IN_USERSPACE = "ovs-netdev";

export class NetworkLinks {
  private readonly byName: ReadonlyMap<string, NetworkLink>;
  private readonly ports: ReadonlyMap<string | undefined, readonly NetworkLink[]>;

  constructor(all: readonly NetworkLink[]) {
    this.byName = new Map(
      all.flatMap((link) =>
        [link.name, ...(link.alternativeNames ?? [])].map((name) => [name, link]),
      ),
    );
    this.ports = Map.groupBy(all, ({ master }) => master);
  }

  /** All names, the alternative ones too. */
  get names(): readonly string[] {
    return [...this.byName.keys()];
  }

  named(name: string): NetworkLink | undefined {
    return this.byName.get(name);
  }

  /** Returns the name under which the kernel lists a link. An unknown name stays as it is. */
  realName(name: string): string {
    return this.named(name)?.name ?? name;
  }

  isTunnel(name: string): boolean {
    const { kind = "", hasNoNeighbours = false } = this.named(name) ?? {};
    // An ipvlan of layer 3 uses no ARP, but is in the network of its parent.
    return TUNNELS.test(kind) || (hasNoNeighbours && !STACKED.test(kind));
  }

  /** Returns the links of this kind through which a link leads, or the link itself if it is one. */
  private reached(name: string, wanted: string): readonly string[] {
    const { kind = "", parent } = this.named(name) ?? {};
    if (kind === wanted) return [name];
    if (STACKED.test(kind) && parent !== undefined) return this.reached(parent, wanted);
    return this.outerPorts(name).flatMap((port) => this.reached(port.name, wanted));
  }

  /** Whether Open vSwitch may have several bridges, so that nothing tells which port serves which. */
  private get mayHaveSeveralSwitches(): boolean {
    const own = [...new Set(this.byName.values())].filter(({ kind }) => kind === OVS);
    return own.filter(({ name }) => name !== OVS_DATAPATH).length > 1;
  }

  /** Returns whether Open vSwitch can keep a link from noticing that its cable is pulled. */
  isCableHidden(name: string): boolean {
    const hasOtherWay = (bridge: string): boolean => {
      const ports = this.possibleOuterPorts(bridge);
      if (ports.some((port) => this.isTunnel(port.name) || this.leadsToBridge(port))) return true;
      const hasOnlySpares = ports.length > 0 && this.outerPorts(bridge).length === 0;
      return hasOnlySpares || (this.mayHaveSeveralSwitches && ports.length > 1);
    };
    const isInUserspace =
      this.named(OVS_IN_USERSPACE) !== undefined && this.reached(name, "tun").length > 0;
    return isInUserspace || this.reached(name, OVS).some(hasOtherWay);
  }

  /** Whether a link is a veth whose other end is in a Linux bridge that leads outside. */
  private leadsToBridge({ kind, parent = "" }: NetworkLink): boolean {
    const bridge = kind === "veth" ? this.named(this.named(parent)?.master ?? "") : undefined;
    return bridge?.kind === "bridge" && this.outerPorts(bridge.name).length > 0;
  }

  private portsOf(link: NetworkLink): readonly NetworkLink[] {
    if (link.kind !== OVS) return this.ports.get(link.name) ?? [];
    // A port such as a VLAN on another of its bridges only leads back.
    const all = this.ports.get(OVS_DATAPATH) ?? [];
    return all.filter(({ name }) => this.reached(name, OVS).length === 0);
  }

  /**
   * Returns the ports of a bridge or bond that lead outside. A spare port of Open vSwitch is not one of them, because the bridge may work
   * through the tap of a VPN or a veth to a container, which look like guests' ports.
   */
  outerPorts(name: string): readonly NetworkLink[] {
    const isSwitch = this.named(name)?.kind === OVS;
    return this.possibleOuterPorts(name).filter((port) => !(isSwitch && port.neverHadCarrier));
  }

  /** In a Linux bridge, hardware goes before all others. */
  private possibleOuterPorts(name: string): readonly NetworkLink[] {
    const link = this.named(name);
    const ports = link ? this.portsOf(link) : [];
    if (link?.kind !== "bridge" && link?.kind !== OVS)
      return BONDS.test(link?.kind ?? "") ? ports : [];
    const own = ports.filter(
      ({ kind = "", name }) => !GUEST_KINDS.test(kind) && !XEN_GUEST.test(name),
    );
    const cables = ports.filter((port) => port.kind === "veth" && CONTAINER_CABLE.test(port.name));
    // Its flows decide which port Open vSwitch uses, so it may well work beside hardware that is unplugged.
    if (link.kind === OVS)
      return ports.filter(
        (port) => own.includes(port) || cables.includes(port) || this.leadsToBridge(port),
      );
    const candidates = [own.filter((port) => !this.isTunnel(port.name)), cables, own];
    return candidates.find((some) => some.length > 0) ?? [];
  }

  /** Returns why a link does not reach other hosts. A bridge has a carrier as long as one of its guests has. */
  whyCutOff(name: string): string | undefined {
    const link = this.named(name);
    if (!link?.isUp) return `${name} is down`;
    if (!link.hasCarrier) return `${name} has no carrier`;
    const unused =
      link.kind === "bond" ? "is a backup, but the bond has no link monitor" : "does not forward";
    // Spare ports count too if nothing else can carry traffic, as on a host that has booted without its cable.
    const hasLivePort = this.portsOf(link).some((port) => port.hasCarrier);
    const ports = hasLivePort ? this.outerPorts(name) : this.possibleOuterPorts(name);
    const below =
      STACKED.test(link.kind ?? "") && link.parent !== undefined
        ? [this.whyCutOff(link.parent)]
        : ports.map(
            (port) =>
              this.whyCutOff(port.name) ??
              (port.isBlocked && !link.hasMonitor ? `${port.name} ${unused}` : undefined),
          );
    const isCutOff = below.length > 0 && below.every((why) => why !== undefined);
    return isCutOff ? `${name} is cut off: ${below.join(", ")}` : undefined;
  }
}
