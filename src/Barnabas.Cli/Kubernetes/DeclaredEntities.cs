using Barnabas.Client;
using Barnabas.Operations;

namespace Barnabas.Cli;

/// <summary>Applies the topics, users and ACLs of the chart's values. It never deletes a topic.</summary>
internal sealed class DeclaredEntities(OperatorSpec spec)
{
    private readonly HashSet<string> _topics = [];
    private readonly HashSet<string> _removed = [];
    private readonly Dictionary<string, string> _passwords = [];

    /// <summary>Applies each entry once, and a user again when its password has changed.</summary>
    /// <returns>The first failures, to be appended to a log line; empty if there are none.</returns>
    public async Task<string> ApplyAsync(KafkaAdmin admin, ClusterStatus status, CancellationToken cancellation)
    {
        List<string> problems = [];
        foreach (TopicSpec topic in spec.Topics.Where(topic => !_topics.Contains(topic.Name)))
        {
            await TryAsync($"topic {topic.Name}", () => ApplyAsync(admin, status, topic, cancellation))
                .ConfigureAwait(false);
        }

        foreach (UserSpec user in spec.Users)
        {
            await TryAsync($"user {user.Name}", () => ApplyAsync(admin, user, cancellation)).ConfigureAwait(false);
        }

        foreach (string user in spec.RemovedUsers.Where(user => !_removed.Contains(user)))
        {
            await TryAsync($"user {user}", () => RemoveAsync(admin, user, cancellation)).ConfigureAwait(false);
        }

        return string.Concat(problems.Take(5));

        async Task TryAsync(string what, Func<Task> apply)
        {
            try
            {
                await apply().ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is KafkaException or CommandFailure)
            {
                problems.Add($"; the {what} is not applied: {failure.Message}");
            }
        }
    }

    private static async Task SetAclsAsync(
        KafkaAdmin admin, string user, IReadOnlyList<AclSpec> acls, CancellationToken cancellation)
    {
        string principal = $"User:{user}";
        AclBinding[] wanted =
        [
            .. acls.SelectMany(acl => acl.Operations.Select(operation => new AclBinding(
                acl.Resource, acl.Name, principal, operation, acl.Deny ? AclPermission.Deny : AclPermission.Allow)
            {
                PatternType = acl.Prefix ? AclPatternType.Prefixed : AclPatternType.Literal,
            })),
        ];
        IReadOnlyList<AclBinding> existing =
            await admin.DescribeAclsAsync(new() { Principal = principal }, cancellation).ConfigureAwait(false);
        if (wanted.Except(existing).ToArray() is [_, ..] missing)
        {
            (await admin.CreateAclsAsync(missing, cancellation).ConfigureAwait(false)).ToList()
                .ForEach(static result => result.ThrowIfFailed());
        }

        foreach (AclBinding acl in existing.Except(wanted))
        {
            AclFilter exact = new()
            {
                ResourceType = acl.ResourceType,
                ResourceName = acl.ResourceName,
                PatternType = acl.PatternType,
                Principal = principal,
                Host = acl.Host,
                Operation = acl.Operation,
                Permission = acl.Permission,
            };
            await admin.DeleteAclsAsync([exact], cancellation).ConfigureAwait(false);
        }
    }

    private async Task ApplyAsync(
        KafkaAdmin admin, ClusterStatus status, TopicSpec topic, CancellationToken cancellation)
    {
        if (status.Topics.FirstOrDefault(candidate => candidate.Name == topic.Name)?.Partitions is not { } partitions)
        {
            NewTopic created = new(topic.Name)
            {
                Partitions = topic.Partitions,
                ReplicationFactor = topic.ReplicationFactor,
                Configs = topic.Config,
            };
            (await admin.CreateTopicsAsync([created], false, cancellation).ConfigureAwait(false))[0].ThrowIfFailed();
            _topics.Add(topic.Name);
            return;
        }

        if (topic.Partitions < partitions.Count
            || partitions.Any(partition => !partition.IsReassigning
                && partition.Replicas.Count != (topic.ReplicationFactor ?? partition.Replicas.Count)))
        {
            throw new CommandFailure($"it has {partitions.Count} partitions with {partitions[0].Replicas.Count} "
                + "replicas. The operator only adds partitions and replicas, at most one replica for each broker");
        }

        if (topic.Partitions > partitions.Count)
        {
            (await admin.CreatePartitionsAsync(topic.Name, topic.Partitions.Value, null, cancellation)
                .ConfigureAwait(false)).ThrowIfFailed();
        }

        ConfigAlteration[] changes =
            [.. topic.Config.Select(static entry => new ConfigAlteration(entry.Key, ConfigOperation.Set, entry.Value))];
        if (changes.Length > 0)
        {
            ConfigResource resource = new(ConfigResourceType.Topic, topic.Name);
            (await admin.AlterConfigsAsync(resource, changes, false, cancellation).ConfigureAwait(false))
                .ThrowIfFailed();
        }

        _topics.Add(topic.Name);
    }

    private async Task ApplyAsync(KafkaAdmin admin, UserSpec user, CancellationToken cancellation)
    {
        string password = ClusterAccess.ReadSecret(user.PasswordFile);
        if (_passwords.GetValueOrDefault(user.Name) != password)
        {
            await SetAclsAsync(admin, user.Name, user.Acls, cancellation).ConfigureAwait(false);
            (await admin.SetPasswordAsync(new(user.Name, ScramMechanism.Sha512), password, cancellation)
                .ConfigureAwait(false)).ThrowIfFailed();
            _passwords[user.Name] = password;
        }
    }

    private async Task RemoveAsync(KafkaAdmin admin, string user, CancellationToken cancellation)
    {
        foreach (ScramCredential credential in
            (await admin.DescribeUserScramCredentialsAsync(null, cancellation).ConfigureAwait(false))
            .Where(credential => credential.User == user))
        {
            (await admin.DeletePasswordAsync(user, credential.Mechanism, cancellation).ConfigureAwait(false))
                .ThrowIfFailed();
        }

        await SetAclsAsync(admin, user, [], cancellation).ConfigureAwait(false);
        _removed.Add(user);
    }
}
