using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>Sets and removes quotas of users, client ids and IP addresses (KIP-546), each entity atomically.</summary>
public sealed class AlterClientQuotasCommand(AlterClientQuotasRequest request)
    : ControllerCommand<AlterClientQuotasRequest, AlterClientQuotasResponse>(request)
{
    public override ErrorCode Error => ErrorOf(Response.Entries, static entry => entry.ErrorCode);

    public override void Fail(ErrorCode error, string? message)
    {
        Response.Entries.Clear();
        foreach (AlterClientQuotasRequest.EntryData entry in Request.Entries)
        {
            AddResult(entry, error, message);
        }
    }

    internal override void Decide(ControllerStep step)
    {
        foreach (AlterClientQuotasRequest.EntryData entry in Request.Entries)
        {
            int before = step.RecordCount;
            try
            {
                Alter(step, entry);
                AddResult(entry, ErrorCode.None, null);
            }
            catch (ControllerException refusal) when (refusal.Error != ErrorCode.PolicyViolation)
            {
                step.TruncateTo(before);
                AddResult(entry, refusal.Error, refusal.Message);
            }
        }

        if (Request.ValidateOnly)
        {
            step.TakeBack();
        }
    }

    private static void Alter(ControllerStep step, AlterClientQuotasRequest.EntryData entry)
    {
        ClientQuotaRules.RequireEntity(entry.Entity);
        KeyValuePair<string, string?>[] entity =
        [
            .. entry.Entity.Select(static part => KeyValuePair.Create(part.EntityType, part.EntityName)),
        ];

        // Apache Kafka also stores host names, which must be removable.
        bool removesStored = entry.Ops.Count > 0 && entry.Ops.TrueForAll(change =>
            change.Remove && step.Image.ClientQuotas.ContainsKey(new ClientQuotaKey(entity, change.Key)));
        if (!removesStored && entity is [(ClientQuotaRules.Ip, { } address)])
        {
            ClientQuotaRules.RequireAddress(address, step.Configs.StoresInZooKeeper);
        }

        foreach (AlterClientQuotasRequest.OpData change in entry.Ops)
        {
            ClientQuotaKey key = new(entity, change.Key);
            bool isSet = step.Image.ClientQuotas.TryGetValue(key, out double value);
            if (change.Remove)
            {
                if (isSet)
                {
                    step.Add(key.ToRemoval());
                }

                continue;
            }

            ClientQuotaRules.RequireValue(key, change.Value);
            if (!isSet || !value.Equals(change.Value))
            {
                step.Add(key.ToRecord(change.Value));
            }
        }
    }

    private void AddResult(AlterClientQuotasRequest.EntryData entry, ErrorCode error, string? message) =>
        Response.Entries.Add(new AlterClientQuotasResponse.EntryData
        {
            ErrorCode = (short)error,
            ErrorMessage = message,
            Entity =
            [
                .. entry.Entity.Select(static part => new AlterClientQuotasResponse.EntityData
                {
                    EntityType = part.EntityType,
                    EntityName = part.EntityName,
                }),
            ],
        });
}
