using System.Text;
using System.Text.Json;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// Logs the decisions of the authorizer. Without an audit, a denial is logged once in <see cref="Interval"/>, so that
/// clients that retry cannot fill the log. From any thread.
/// </summary>
internal sealed class DecisionLog(AuthorizerSettings settings, IAuthorizerEvents events, TimeProvider time)
{
    /// <summary>The number of different denials that are logged in one interval.</summary>
    public const int DenialsMax = 1000;

    /// <summary>Longer names of resources are shortened. Those of topics always fit.</summary>
    private const int NameBytesMax = 512;

    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly HashSet<(string Principal, Permission Permission, string Name)> _logged = [];
    private MonotonicTime _intervalEnd;

    public bool Audits => settings.Audits || events.WantsAudit;

    public void OnDecision(
        AccessDecision decision, Requester requester, ApiKey api, Permission permission, ReadOnlySpan<byte> utf8)
    {
        string name = utf8.Length <= NameBytesMax
            ? Encoding.UTF8.GetString(utf8)
            : Encoding.UTF8.GetString(utf8[..NameBytesMax]) + "...";
        if (!Audits && !IsNew(requester, permission, name))
        {
            return;
        }

        events.AccessDecided(
            $"Principal = {requester.Principal} is {(decision.IsAllowed ? "Allowed" : "Denied")} "
            + $"operation = {UpperCase(permission.Operation)} from host = {requester.Address} "
            + $"on resource = {permission.Resource}:LITERAL:{name} for request = {api} with resourceRefCount = 1 "
            + $"based on rule {RuleOf(decision)}{(settings.OnlyLogs && !decision.IsAllowed ? " (not enforced)" : "")}");
    }

    /// <param name="isEarly">The listener is one of <c>early.start.listeners</c>.</param>
    public void OnNotAdmitted(Requester requester, string listener, bool isEarly)
    {
        if (IsNew(requester, default, listener))
        {
            events.AuthorizerWarning(
                $"Closed a connection of {requester.Principal} from {requester.Address} on listener {listener}: this "
                + "node has not loaded the ACLs yet. "
                + (isEarly
                    ? $"If that is another controller, add {requester.Principal} to {AuthorizerKeys.SuperUsers.Name}"
                    : $"If controllers use this listener, add it to {AuthorizerKeys.EarlyStartListeners.Name}")
                + "; otherwise they cannot elect the leader from which the ACLs are loaded.");
        }
    }

    private static string RuleOf(AccessDecision decision) => decision switch
    {
        { Acl: { } acl } =>
            $"MatchingAcl(acl=StandardAcl[resourceType={UpperCase(acl.ResourceType)}, resourceName={acl.ResourceName}, "
            + $"patternType={UpperCase(acl.PatternType)}, principal={acl.Principal}, host={acl.Host}, "
            + $"operation={UpperCase(acl.Operation)}, permissionType={UpperCase(acl.PermissionType)}])",
        { Reason: AccessReason.SuperUser } => "SuperUser",
        { Reason: AccessReason.AllowedWithoutAcls } => "DefaultAllow",
        { Reason: AccessReason.NotLoaded } => "NotLoaded",
        _ => "DefaultDeny",
    };

    private static string UpperCase<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.SnakeCaseUpper.ConvertName(value.ToString());

    private bool IsNew(Requester requester, Permission permission, string name)
    {
        MonotonicTime now = time.Monotonic;
        lock (_lock)
        {
            if (_logged.Count == 0 || now >= _intervalEnd)
            {
                _logged.Clear();
                _intervalEnd = now + Interval;
            }

            if (_logged.Count > DenialsMax || !_logged.Add((requester.Principal, permission, name)))
            {
                return false;
            }

            if (_logged.Count <= DenialsMax)
            {
                return true;
            }
        }

        events.AuthorizerWarning(
            $"More than {DenialsMax} different denials in a minute: the others of this minute are not logged. "
            + $"{AuthorizerKeys.AuditEnable.Name}=true logs all.");
        return false;
    }
}
