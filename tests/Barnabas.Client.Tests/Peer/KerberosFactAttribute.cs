namespace Barnabas.Client.Tests;

/// <summary>A test that needs a <see cref="KerberosBroker"/>.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class KerberosFactAttribute : FactAttribute
{
    public KerberosFactAttribute() => Skip = KerberosBroker.WhyAbsent;
}
