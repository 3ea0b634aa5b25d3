# Needs MongoDB's shell. It never runs `validate`, which takes locks and repairs counts.
#
# Argument: the time budget in seconds.
deadline=$(($(date +%s) + $1))
client=
for name in mongosh mongo; do
  if command -v "$name" >/dev/null 2>&1; then client=$name && break; fi
done
if [ -z "$client" ]; then tell missing 'mongosh or mongo'; exit 0; fi

# The official image, Bitnami (whose secondaries have the primary's password), then the files of Percona's operator.
CHECK_USER=$(setting MONGO_INITDB_ROOT_USERNAME MONGODB_ROOT_USER MONGODB_INITIAL_PRIMARY_ROOT_USER)
CHECK_PASSWORD=$(setting MONGO_INITDB_ROOT_PASSWORD MONGODB_ROOT_PASSWORD MONGODB_INITIAL_PRIMARY_ROOT_PASSWORD)
if [ -z "$CHECK_PASSWORD" ]; then
  CHECK_USER=$(cat /etc/users-secret/MONGODB_DATABASE_ADMIN_USER 2>/dev/null)
  CHECK_PASSWORD=$(cat /etc/users-secret/MONGODB_DATABASE_ADMIN_PASSWORD 2>/dev/null)
fi
export CHECK_USER="${CHECK_USER:-root}" CHECK_PASSWORD

# Prints the value of a server flag in Bitnami's variable.
extra_flag() { printf '%s\n' "${MONGODB_EXTRA_FLAGS:-}" | sed -n "s/.*--$1[= ]\([^ ]*\).*/\1/p"; }
certificate=${spec_tlsCertificate:-$(extra_flag tlsCertificateKeyFile)}
authority=${spec_tlsAuthority:-$(extra_flag tlsCAFile)}
set -- --port "${MONGODB_PORT_NUMBER:-${spec_port:-27017}}"
if [ -n "$certificate" ]; then
  # The certificate names the Service, and this connection goes to localhost.
  set -- "$@" --tls --tlsAllowInvalidHostnames --tlsCertificateKeyFile "$certificate"
  if [ -n "$authority" ]; then set -- "$@" --tlsCAFile "$authority"; fi
fi

login='
  var own = function (name) { return typeof process === "object" ? process.env[name] : _getEnv(name); };
  var tell = function () { print(Array.prototype.join.call(arguments, "\t")); };
  var admin = db.getSiblingDB("admin");
  var status;
  try {
    if (own("CHECK_PASSWORD") && !admin.auth(own("CHECK_USER"), own("CHECK_PASSWORD"))) throw { code: 18 };
    status = admin.serverStatus();
    if (!status.ok) throw status;
  } catch (error) {
    // Unauthorized, AuthenticationFailed.
    if (error.code === 13 || error.code === 18) tell("login-failed", "authentication failed");
    throw error;
  }
  var databases = admin.adminCommand({ listDatabases: 1 }).databases.filter(function (one) {
    return ["admin", "config", "local"].indexOf(one.name) < 0;
  });
'
if [ -n "${depth:-}" ]; then
  plan_time "$("$client" --quiet --norc "$@" --eval "$login"'
    print(Math.ceil(databases.reduce(function (sum, one) { return sum + Number(one.sizeOnDisk); }, 0) / 1048576));
  ' 2>/dev/null | tail -n 1)"
fi

show_progress 'reading the collections'
CHECK_SECONDS=$((deadline - $(date +%s))) CHECK_SAMPLING=${sampling:-} "$client" --quiet --norc "$@" --eval "$login"'
  var deadline = Date.now() + Number(own("CHECK_SECONDS")) * 1000;
  tell("server", status.version, status.storageEngine ? status.storageEngine.name : "");
  var hello = admin.runCommand({ isMaster: 1 });
  tell("role", hello.setName ? (hello.ismaster ? "primary" : hello.secondary ? "secondary" : "none") : "alone");
  var collections = [];
  databases.forEach(function (one) {
    tell("database", one.name, Number(one.sizeOnDisk));
    db.getSiblingDB(one.name).getCollectionInfos({ type: "collection" }).forEach(function (found) {
      collections.push({ database: one.name, name: found.name, path: one.name + "." + found.name });
    });
  });
  // A collection scan reads every document. `count` would answer from metadata.
  var count = function (one, stages) {
    var maxTimeMS = deadline - Date.now();
    if (maxTimeMS <= 0) throw { code: 50 };
    var totals = db.getSiblingDB(one.database).getCollection(one.name)
      .aggregate(stages.concat({ $group: { _id: null, n: { $sum: 1 } } }), { hint: { $natural: 1 }, maxTimeMS: maxTimeMS }).toArray();
    return totals.length ? Number(totals[0].n) : 0;
  };
  if (own("CHECK_SAMPLING")) collections.slice(0, 1000).forEach(function (one) {
    try {
      var documents = count(one, [{ $limit: 100 }]);
      tell("sampled", one.path, documents, Number(documents < 100));
    } catch (error) {
      if (error.code !== 50) tell("unread", one.path, "error " + (error.code || error.name));
    }
  });
  collections.forEach(function (one) {
    try {
      tell("rows", one.path, count(one, []));
    } catch (error) {
      tell("unread", one.path, error.code === 50 ? "time budget exceeded" : "error " + (error.code || error.name));
    }
  });
  tell("read", "all");
' 2>/dev/null
tell shell-status "$?"
