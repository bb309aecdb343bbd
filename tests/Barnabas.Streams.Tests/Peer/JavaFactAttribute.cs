namespace Barnabas.Streams.Tests;

/// <summary>A test that runs Apache Kafka's Streams library.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class JavaFactAttribute : FactAttribute
{
    public JavaFactAttribute()
    {
        if (ApacheKafka.Libraries is null)
        {
            Skip = ApacheKafka.Absent;
        }
    }
}
