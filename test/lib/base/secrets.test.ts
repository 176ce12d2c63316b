import { expect, test } from "bun:test";
import {
  isMasked,
  maskInFile,
  maskParameter,
  maskText,
  maskValues,
} from "../../../lib/base/secrets.ts";
import { visibleText, visibleXml } from "../../../lib/base/visible-text.ts";

const words = (text: string): readonly string[] => text.trim().split(/\s+/);

test("the passwords and keys of Debian's agents are secret", () => {
  const names = words(`
    access_key admin_password apikey check_passwd community db_passwd erlang_cookie ilo_password incoming_password monitor_password
    monpassword passwd password replication_passwd secret secret_key snmp_priv_passwd test_pass test_passwd token key
    db_pass DB_PASS dbpass pass bindpw MYSQL_PWD passphrase client_secret api-key session_token auth_key keystorePassword psk auth`);
  expect(names.filter((name) => maskParameter(name, "Sesame1") !== "******")).toEqual([]);
});

test("a password stays secret if its name is mistyped", () => {
  const names = words("pasword replication_paswd passsword pasphrase passord passowrd psasword");
  expect(names.filter((name) => maskParameter(name, "Sesame1") !== "******")).toEqual([]);
});

test("their other parameters are not, however similar they look", () => {
  const names = words(`
    VI_CREDSTORE auth_url check_passwd_use_empty cookie_file erlang_cookie_file key_file keyfile named_keytab_file no_password
    passwd_method passwd_script password_script snmp_priv_passwd_script replication_master_ssl_key smb_passdb_backend snmp_auth_prot
    timeout_bypass tlskey token_file use_cookies secretfile secret_name transition-key operation_key passive token_retransmit`);
  expect(names.filter((name) => maskParameter(name, "some") !== "some")).toEqual([]);
});

test.each([
  ["key", "0x1a2b"],
  ["auth", "md5"],
  ["auth", "password"],
  ["message", "auth: failed for anna"],
  ["token", "3000"],
  ["secret", "/etc/varnish/secret"],
  ["password", "lrm://"],
  ["password", ""],
  ["url", "http://host:8080/status?mail=anna@example.org"],
  ["url", "http://[::1]:80/a@b"],
  ["url", "https://anna@web01.example.org/api/v2/healthCheck/app-1.2.3?full=true"],
  ["url", "http://127.0.0.1/k8s-node1-eu1a/getServerHealthStatusNow"],
  ["url", "http://127.0.0.1/health?id=5f1c9a2e-77b0-4c1d-9e3a-0b6d2f8c4a11"],
  ["url", "http://127.0.0.1/webhook/healthz"],
  ["script", "curl https://example.org/zones/023e105f4ecef8ad9ca31a8372d0c353/records"],
  ["script", "curl https://example.org/hooks/$KEY"],
  ["recipient", "http://alertmanager:9093/api/v2/alerts"],
  ["recipient", "/var/log/alerts"],
  ["migrateuri", "qemu+ssh://root@host:22/system"],
  ["monitor_sipuri", "sip:anna@example.org"],
  ["image", "docker://registry:5000/app@sha256:0a1b"],
  ["type", "systemd:postgresql@15-main"],
  ["options", "rw,credentials=/etc/cifs,secretfile=/etc/ceph/key,sec=krb5"],
  ["start_opt", "-p 5432 -U postgres"],
  ["cmdline_options", "-u www -p 8080 --password-file /etc/p --no-password --verbose"],
  ["description", "The password is in the safe"],
])("%s=%s is shown", (name, value) => {
  expect(maskParameter(name, value)).toBe(value);
});

test.each([
  ["postgres://app:%@db/x", "p@ss/w:o#rd"],
  ["https://%@git.example.org/repo", "ghp_Zx81HqT0pW3"],
  ["curl 'https://example.org/route?k=%&ip=1'", "Sesame"],
  ["https://example.org/health?code=%", "Zx81HqT0pW3=="],
  ["curl https://example.org/%/fail", "5f1c9a2e-77b0-4c1d-9e3a-0b6d2f8c4a11"],
  ["https://example.org/api/webhooks/%", "123/sesame"],
  ["redis://:%@db:6379", "Sesame"],
  ["amqp://a:%@one amqp://b:%@two", "Sesame"],
  ["https://host/hook?token=%&room=1", "Sesame"],
  ["https://host/hook?room=1&key=%", "Sesame"],
  ["jdbc:mysql://db/x?user=a&password=%&ssl=true", "Se,same"],
  ["jdbc:oracle:thin:scott/%@db:1521:x", "tiger"],
  ["app:%@tcp(db:3306)/x", "Sesame"],
  ["host=db password=% user=a", "Se,sa;me"],
  ["host=db password='%' user=a", "Se sa\\'me"],
  ["host=db password = % user=a", "Sesame"],
  ["Data Source=db;Pwd=%;User Id=a", "Se sa,me"],
  ["username=a,password=%,vers=3.0", "Se,,sa me;"],
  ["username=a,pass=%,ro", "Sesame"],
  ["password=%,username=a", "Sesame"],
  ["name=admin,secret=%", "AQ/x+y=="],
  ["--user=a --password=% --verbose", "Se$(x)<b>&"],
  ["--db-pass % --verbose", "Sesame"],
  ['--password "%" --verbose', 'Se \\"same'],
  ["--password=% --verbose", "'Se sa'me"],
  ["-e MYSQL_ROOT_PASSWORD=% -e TZ=UTC", "Sesame"],
  ["-Djavax.net.ssl.keyStorePassword=% -Xmx1g", "Sesame"],
  ["mysql -h db -p% shop", "Sesame"],
  ["-uroot -p%", "Sesame"],
  ["sshpass -p % ssh host", "Sesame"],
  ["port 6379 requirepass % maxmemory 1g", "Sesame"],
  ["ALTER ROLE app PASSWORD '%';", "Sesame"],
  ["CREATE USER app IDENTIFIED BY '%'", "Sesame"],
  ["stats auth admin:%", "Sesame"],
  ['invalid port in upstream "bob:%@app:80x"', "Sesame"],
  ["ipmitool -H bmc -P % power off", "Sesame"],
  ["curl -s -u anna:% http://host", "Sesame"],
  ["-H 'Authorization: Bearer %'", "Sesame"],
  ['{"user":"a","password":"%"}', "Se same"],
  ["-y hmac-sha256:name:%", "c2VzYW1l"],
])("only the secret of %s is masked", (form, secret) => {
  const masked = form.replaceAll("%", "******");
  const plain = form.replaceAll("%", () => secret);
  expect(maskParameter("options", plain)).toBe(masked);
  expect(maskText(masked)).toBe(masked);
  expect([isMasked("options", plain), isMasked("options", masked)]).toEqual([false, true]);
});

test.each([
  ["%", "Sesame"],
  ["Bearer %", "Sesame"],
  ["Basic %", "YW5uYTpzpw=="],
  ["GenieKey %", "5f1c-9a2e"],
  ["Token token=%", "Sesame"],
])("the key in a webhook's header %s is masked", (form, secret) => {
  const name = "webhook_authorization";
  const [plain, masked] = [form.replace("%", secret), form.replace("%", "******")];
  expect(maskParameter(name, plain)).toBe(masked);
  expect([isMasked(name, plain), isMasked(name, masked)]).toEqual([false, true]);
  expect(maskText(`attributes ${name}="${plain}"`)).not.toContain(secret.slice(0, 4));
});

test("a login without a scheme counts where a connection is expected", () => {
  expect(maskParameter("connection_string", "scott/tiger@orcl")).toBe("scott/******@orcl");
});

test("asterisks in prose are no mask", () => {
  expect(isMasked("description", "****** do not stop ******")).toBe(false);
});

test("a short password is masked as a word, but not inside of others", () => {
  expect(maskValues("cibadmin: login admin, -padmin", ["admin"])).toBe(
    "cibadmin: login ******, -p******",
  );
});

test("control characters are written out", () => {
  expect(visibleText("a\nb\r\x1b[2J\u009b\u202eü")).toBe("a\\nb\\r\\x1b[2J\\x9b\\u202eü");
  expect(visibleXml('<a b="\u009b"/>\n')).toBe('<a b="&#155;"/>\n');
});

test("MySQL's remark on whether a password was given stays", () => {
  const text = "Access denied for user 'a'@'b' (using password: YES)";
  expect(maskText(text)).toBe(text);
});

test.each([
  ["url", "http://127.0.0.1:8080/B2BPortalV2/ping.jsp"],
  ["url", "https://shop.example.org/shop2024Q3v2/health"],
  ["url", "http://192.0.2.10:5678/webhook/healthz-probe"],
  ["url", "http://127.0.0.1:9000/hooks/k8s-health2"],
  ["script", "curl -f http://localhost:5678/webhook/healthz-probe"],
  ["", "# see https://wiki.example.org/B2BPortalV2/start"],
  ["", "# if it asks for a password: see the vault"],
])("a file keeps %s=%s, which displays still mask", (name, value) => {
  expect(maskInFile(name, value)).toBe(value);
  expect(maskParameter(name, value)).toContain("******");
});

test.each([
  ["recipient", "https://ntfy.example.org/%", "sesame"],
  ["url", "https://shop.example.org/health/%", "Zk3q9Xw7Lm2Rt8Vb4Nc6"],
  ["url", "https://shop.example.org/%/health", "Zx81HqT0pW"],
  ["url", "http://127.0.0.1:8080/-/readiness?access=%", "Hq7Tz2Km9Wd4Xp6Bn3Lr"],
  ["url", "https://shop.example.org/health?build=%", "shop2024Q3v2"],
  ["script", "curl -f http://localhost/%", "5f1c9a2e-77b0-4c1d-9e3a-0b6d2f8c4a11"],
  ["description", "see https://monitor.example.org/p/%", "3f2a9c1b7d4e8f60a1b2"],
  ["", "# see https://docs.example.org/document/d/%/edit", "1Zx81HqT0pW3kLm9QaB7"],
  ["", "# was: https://chat.example.org/hooks/%", "open-sesame"],
  ["url", "http://anna:%@127.0.0.1/B2BPortalV2", "sesame"],
  ["url", "https://%@example.org/", "ghp_Zx81HqT0pW3"],
  ["url", "http://127.0.0.1/health?code=%", "Zx81HqT0pW3=="],
  ["url", "http://127.0.0.1/webhook/%", "5f1c9a2e-77b0-4c1d-9e3a-0b6d2f8c4a11"],
  ["script", "curl https://example.org/%/fail", "5f1c9a2e-77b0-4c1d-9e3a-0b6d2f8c4a11"],
  ["script", "curl https://example.org/api/push/%", "Zx81HqT0pW"],
  ["script", "curl https://example.org/%", "c2354d53d2"],
  ["", "# was: https://chat.example.org/hooks/%", "xk3mq7dw9fgz"],
  ["", "# was: https://api.telegram.org/%/sendMessage", "bot123456:AAHx81HqT0pW3kLm9Q"],
  ["", '#   to "https://example.org/%"', "Zx81HqT0pW3kLm9QaB"],
  ["", "# attributes webhook_url=https://example.org/%", "Zx81HqT0pW3kLm9QaB"],
  ["", "# was: https://events.example.org/integration/%/enqueue", "3f2a9c1b7d4e8f60a1b2"],
  ["", "# curl https://example.org/%", "Zx81HqT0pW3kLm9QaB"],
  ["url", "https://example.org/up?X-Amz-Signature=%", "3f2a9c1b7d4e8f60a1b2"],
  ["url", "https://example.org/up?jwt=%", "Zx81HqT0pW3kLm9QaB"],
  ["url", "https://example.org/apikey/%", "Zx81HqT0pW3kLm9QaB"],
  ["script", "curl https://example.org/api/webhook/%", "open-sesame"],
  ["", "# alert page /bin/page attributes url=https://example.org/%", "Zx81HqT0pW3kLm9QaB"],
  ["", '# params script="notify https://example.org/%"', "Zx81HqT0pW3kLm9QaB"],
  ["", "# password: % on both hosts", "sesame"],
  ["description", "password: % for now", "sesame"],
  ["", "# password: %", "sesame"],
  ["", "# password: % until March", "hunter2"],
  ["", "# password: % user: anna", "sesame"],
])("a file masks the secret of %s=%s", (name, form, secret) => {
  expect(maskInFile(name, form.replace("%", secret))).toBe(form.replace("%", "******"));
});
