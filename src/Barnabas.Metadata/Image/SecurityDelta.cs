using System.Collections.Immutable;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>
/// The part of a delta for authentication, authorization and quotas. Records of Apache Kafka are kept completely,
/// whether or not this node uses them.
/// </summary>
internal sealed class SecurityDelta
{
    private readonly AclIndex _aclsBefore;
    private AclChanges? _aclChanges;

    public SecurityDelta(MetadataImage before)
    {
        _aclsBefore = before.AclIndex;
        Quotas = before.ClientQuotas.ToBuilder();
        Acls = before.Acls.ToBuilder();
        Credentials = before.ScramCredentials.ToBuilder();
        Tokens = before.DelegationTokens.ToBuilder();
    }

    public ImmutableSortedDictionary<ClientQuotaKey, double>.Builder Quotas { get; }

    public ImmutableSortedDictionary<Uuid, AccessControlEntryRecord>.Builder Acls { get; }

    public ImmutableSortedDictionary<ScramCredentialKey, UserScramCredentialRecord>.Builder Credentials { get; }

    public ImmutableSortedDictionary<string, DelegationTokenRecord>.Builder Tokens { get; }

    public bool QuotasChanged { get; private set; }

    public bool AclsChanged { get; private set; }

    /// <summary>SCRAM credentials or delegation tokens have changed.</summary>
    public bool CredentialsChanged { get; private set; }

    /// <summary>Marks everything as changed.</summary>
    public void MarkChanged() => (QuotasChanged, AclsChanged, CredentialsChanged) = (true, true, true);

    /// <summary>The same object as before if no ACL has changed.</summary>
    public AclIndex IndexAcls() => _aclChanges?.ApplyTo(_aclsBefore) ?? _aclsBefore;

    /// <summary>False if the record is of another kind.</summary>
    public bool TryReplay(IRecordMessage record)
    {
        switch (record)
        {
            case ClientQuotaRecord quota: Replay(quota); return true;
            case AccessControlEntryRecord acl:
                TryRemoveAcl(acl.Id);
                Acls.Add(acl.Id, acl);
                (_aclChanges ??= new AclChanges()).Add(acl);
                AclsChanged = true;
                return true;
            case RemoveAccessControlEntryRecord removed:
                Fault.If(
                    !TryRemoveAcl(removed.Id),
                    $"Access control entry {removed.Id} cannot be removed, because it does not exist.");
                AclsChanged = true;
                return true;
            case UserScramCredentialRecord credential:
                Credentials[new ScramCredentialKey(credential.Mechanism, credential.Name)] = credential;
                CredentialsChanged = true;
                return true;
            case RemoveUserScramCredentialRecord removed:
                Credentials.Remove(new ScramCredentialKey(removed.Mechanism, removed.Name));
                CredentialsChanged = true;
                return true;
            case DelegationTokenRecord token:
                Tokens[token.TokenId] = token;
                CredentialsChanged = true;
                return true;
            case RemoveDelegationTokenRecord removed:
                Tokens.Remove(removed.TokenId);
                CredentialsChanged = true;
                return true;
            default:
                return false;
        }
    }

    private bool TryRemoveAcl(Uuid id)
    {
        if (!Acls.TryGetValue(id, out AccessControlEntryRecord? acl))
        {
            return false;
        }

        (_aclChanges ??= new AclChanges()).Remove(acl);
        return Acls.Remove(id);
    }

    private void Replay(ClientQuotaRecord record)
    {
        var key = ClientQuotaKey.FromRecord(record);
        QuotasChanged = true;
        if (record.Remove)
        {
            Quotas.Remove(key);
        }
        else
        {
            Quotas[key] = record.Value;
        }
    }
}
