/** Parameters and attributes with their values. */
import type { ShownSetting } from "../../details/schemas.ts";
import "./settings.css";

const limits = { rule: "only where its rule applies", reboot: "until the node leaves" } as const;

interface SettingsProps {
  readonly title: string;
  readonly settings: readonly ShownSetting[];
}

export function Settings({ title, settings }: SettingsProps) {
  if (settings.length === 0) return null;
  return (
    <section class="detail">
      <h3>{title}</h3>
      <dl>
        {settings.map(({ name, value, limit }, at) => (
          <div key={at}>
            <dt>{name}</dt>
            <dd>
              {value} {limit !== undefined && <small>{limits[limit]}</small>}
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}
